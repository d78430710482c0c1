import type { JsonValue } from '../../base/text/parse-json.ts';
import { parsePeerUrls } from '../../base/etcd/peer-urls.ts';
import { bodyOf, foreignAnswer, listIn, objectIn, textIn, withStatus } from './answers.ts';
import type { V2Client } from './client.ts';
import { jsonBody, pathBelow } from './request.ts';

export interface V2Member {
  /** In hexadecimal. */
  readonly id: string;
  /** Empty until the member has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

const MEMBERS = '/v2/members';

function memberOf(json: JsonValue): V2Member {
  const { id, name, peerURLs, clientURLs } = objectIn(json);
  return {
    id: textIn(id),
    name: textIn(name),
    peerUrls: listIn(peerURLs).map(textIn),
    clientUrls: listIn(clientURLs).map(textIn),
  };
}

const peersBody = (urls: readonly string[]) => jsonBody({ peerURLs: parsePeerUrls(urls).map(({ text }) => text) });

export const membersApi = (client: V2Client) => ({
  async list({ triesAll = false } = {}): Promise<V2Member[]> {
    const answer = withStatus(await client.send({ method: 'GET', path: MEMBERS, triesAll }), [200]);
    const members = listIn(bodyOf(answer, 'members')['members']).map(memberOf);
    if (members.some(({ id }) => id === '')) throw foreignAnswer(answer);
    return members;
  },
  async leader(): Promise<V2Member> {
    return memberOf(bodyOf(withStatus(await client.send({ method: 'GET', path: `${MEMBERS}/leader` }), [200]), 'id'));
  },
  async add(peerUrl: string): Promise<V2Member> {
    const answer = await client.send({ method: 'POST', path: MEMBERS, body: peersBody([peerUrl]) });
    return memberOf(bodyOf(withStatus(answer, [201], answer.status === 409), 'id'));
  },
  async update(id: string, peerUrls: readonly string[]): Promise<void> {
    const answer = await client.send({ method: 'PUT', path: pathBelow(MEMBERS, id), body: peersBody(peerUrls) });
    withStatus(answer, [204], [404, 409].includes(answer.status));
  },
  async remove(id: string): Promise<void> {
    // A member may stop before it answers for its own removal. The next member then answers with 410.
    withStatus(await client.send({ method: 'DELETE', path: pathBelow(MEMBERS, id), isRepeatable: true }), [204, 410]);
  },
});

/**
 * Asks a member's `/health`, which every release serves. A member without a quorum takes long to answer, so only the
 * total timeout applies.
 * @throws V2Error if the member gives no verdict
 */
export async function isHealthy(client: V2Client, url: string, totalTimeoutMs: number): Promise<boolean> {
  const options = { user: undefined, headerTimeoutMs: Infinity, totalTimeoutMs };
  const { health } = bodyOf(await client.sendTo(url, { method: 'GET', path: '/health' }, options), 'health');
  return health === 'true' || health === true;
}
