import { hint, isError, printable, type ShellCommand } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { addressOf, hostOf } from '../../base/etcd/member-urls.ts';
import { ClientError } from '../../client/index.ts';
import { listMembers, memberName } from '../../operations/cluster/index.ts';
import type { ClusterAccess } from '../../operations/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import { clusterAccess } from './cluster-access.ts';
import type { Context } from '../program/context.ts';
import { CliError, commandError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { isScreen } from '../io/audience.ts';

/** The member that a command's argument names. */
export interface FoundMember {
  readonly id: bigint;
  /** Undefined if the member is not listed or the list cannot be read. The server then validates the ID. */
  readonly member: Member | undefined;
  readonly members: readonly Member[];
}

type MemberTest = (member: Member) => boolean;

/**
 * Finds the member that a user names by its ID, its name, a peer URL, a client address or a host, in this order.
 * @param parseId parses a hexadecimal ID, and throws a CliError if the text is not an ID
 * @param removal for a command that removes the member: its line with a member ID. Such a command takes no host, because
 * after the removal the same host would find a neighbour or the successor
 * @throws {CliError} exit code 1 if several members match; the error of `parseId` if no member matches
 */
export async function findMember(
  context: Context,
  text: string,
  parseId: (text: string) => bigint,
  access = clusterAccess(context),
  removal?: (id: string) => ShellCommand,
): Promise<FoundMember> {
  const id = attempt(() => parseId(text));
  const members = await knownMembers(access, isError(id));
  const member = onlyFit(members, text, id, removal === undefined);
  if (member !== undefined) return { id: member.ID, member, members };
  const onHost = members.filter((each) => isOnHost(each, text));
  if (removal !== undefined && onHost.length > 0) {
    const lines = onHost.map((each) => hint`if you mean ${memberName(each)}: ${removal(formatId(each.ID))}`);
    throw commandError(`${text} is a host, which may mean another member each time: give a name or an ID`, lines);
  }
  if (typeof id === 'bigint') return { id, member, members };
  // Go's error about a hexadecimal number is for scripts.
  if (isScreen(context.io.stderr)) throw noSuchMember(members, text, id.exitCode);
  throw new CliError(id.exitCode, id.message, {
    details: ['no member has this name, URL or host; the members are:', ...members.map(describe)],
  });
}

/** Like `findMember`, but an ID has to be in the list too. @throws {CliError} exit code 1 */
export function listedMember(members: readonly Member[], text: string): Member {
  const member = onlyFit(members, text, /^[\da-f]+$/i.test(text) ? BigInt(`0x${text}`) : undefined);
  // A gRPC proxy lists itself without an ID.
  if (!member?.ID) throw noSuchMember(members, text, ExitCode.Error);
  return member;
}

const noSuchMember = (members: readonly Member[], text: string, exitCode: number): CliError =>
  new CliError(exitCode, `no member has the name, ID, URL or host ${JSON.stringify(text)}`, {
    details: ['the members are:', ...members.map(describe)],
  });

function onlyFit(members: readonly Member[], text: string, id: unknown, takesHost = true): Member | undefined {
  const fitting = fits(members, text, id, takesHost);
  if (fitting.length < 2) return fitting[0];
  throw commandError(`${fitting.length} members match ${text}: use a member ID instead`, fitting.map(describe));
}

const describe = ({ ID, name, peerURLs }: Member): string =>
  `${formatId(ID)} ${printable(name || '(not started)')} ${peerURLs.join(',')}`;

function fits(members: readonly Member[], text: string, id: unknown, takesHost: boolean): readonly Member[] {
  const address = addressOf(text);
  const isAddress = (url: string): boolean => hostOf(url) === address?.host && addressOf(url)?.port === address.port;
  const tests: MemberTest[] = [
    ({ ID }) => ID === id,
    ({ name }) => name !== '' && name === text,
    ({ peerURLs }) => peerURLs.includes(text.replace(/\/$/, '')),
    ({ clientURLs }) => clientURLs.some(isAddress),
    (member) => takesHost && isOnHost(member, text),
  ];
  return tests.map((test) => members.filter(test)).find((found) => found.length > 0) ?? [];
}

export function isOnHost({ peerURLs, clientURLs }: Member, text: string): boolean {
  const host = text.replace(/^\[(.*)\]$/, '$1').toLowerCase();
  return host !== '' && [...peerURLs, ...clientURLs].map(hostOf).includes(host);
}

/** @param isNeeded true if the user gave no member ID, so that the command cannot continue without the member list */
async function knownMembers(access: ClusterAccess, isNeeded: boolean): Promise<readonly Member[]> {
  try {
    return (await listMembers(access)).members;
  } catch (error) {
    if (isNeeded || !(error instanceof ClientError) || error.kind !== 'rpc') throw error;
    return [];
  }
}

function attempt(parse: () => bigint): bigint | CliError {
  try {
    return parse();
  } catch (error) {
    if (error instanceof CliError) return error;
    throw error;
  }
}
