/** The messages that Go's etcdctl prints for membership changes. */
import { quote, rawTextBytes } from '../../base/index.ts';
import type { MemberAddResponse, ResponseHeader } from '../../protocol/wire/index.ts';
import { hex } from './text.ts';

interface Answer {
  readonly header: ResponseHeader | undefined;
}

export function addedLine(response: MemberAddResponse): string {
  const how = response.member?.isLearner === true ? ' as learner' : '';
  return `Member ${wide(response.member?.ID)} added${how} to ${clusterOf(response)}`;
}

/** @param peerUrls the value of `--peer-urls` as it was typed; by default the URLs of the member */
export const addedText = (response: MemberAddResponse, name: string, peerUrls?: string): string =>
  `${addedLine(response)}\n\n${startSettings(response, name, peerUrls)}`;

export const removedText = (id: bigint, answer: Answer): string =>
  `Member ${wide(id)} removed from ${clusterOf(answer)}`;
export const updatedText = (id: bigint, answer: Answer): string => `Member ${wide(id)} updated in ${clusterOf(answer)}`;
export const promotedText = (id: bigint, answer: Answer): string =>
  `Member ${wide(id)} promoted in ${clusterOf(answer)}`;
export const leaderMovedText = (from: bigint, to: bigint): string =>
  `Leadership transferred from ${hex(from)} to ${hex(to)}`;

/** Right-aligns an ID in 16 characters, as etcdctl does in these messages. */
const wide = (id = 0n): string => hex(id).padStart(16);

const clusterOf = ({ header }: Answer): string => `cluster ${wide(header?.cluster_id)}`;

/** The value of `--initial-cluster` for the new member. */
export const initialClusterOf = ({ member, members }: MemberAddResponse, name: string): string =>
  members
    .flatMap(({ ID, name: known, peerURLs }) => peerURLs.map((url) => `${ID === member?.ID ? name : known}=${url}`))
    .join(',');

/** The environment variables for starting the new member. */
export function startSettings(response: MemberAddResponse, name: string, peerUrls: string | undefined): string {
  return [
    `ETCD_NAME=${quoteTyped(name)}`,
    `ETCD_INITIAL_CLUSTER=${quoteTyped(initialClusterOf(response, name))}`,
    `ETCD_INITIAL_ADVERTISE_PEER_URLS=${quoteTyped(peerUrls ?? response.member?.peerURLs.join(',') ?? '')}`,
    'ETCD_INITIAL_CLUSTER_STATE="existing"',
  ].join('\n');
}

/** Quotes an argument, which may contain bytes that are not valid UTF-8. */
const quoteTyped = (typed: string): string => quote(rawTextBytes(typed));
