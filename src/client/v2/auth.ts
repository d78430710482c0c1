/** The users and roles of the v2 API. They are separate from the users and roles of v3. */
import type { JsonInput } from '../../base/go/json.ts';
import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';
import { bodyOf, foreignAnswer, listIn, objectIn, textIn, withStatus } from './answers.ts';
import type { V2Client } from './client.ts';
import { V2Error } from './errors.ts';
import { jsonBody, pathBelow, type V2Request } from './request.ts';

type Changes = { readonly [field: string]: JsonInput | undefined };

/** Sends a request to which etcd answers with an empty body. A web page with status 200 must not count as success. */
async function sendWithoutResult(client: V2Client, request: V2Request): Promise<void> {
  const answer = withStatus(await client.send(request), [200, 201], true);
  if (answer.text.trim() !== '') throw foreignAnswer(answer);
}

export const setAuth = (client: V2Client, isEnabled: boolean): Promise<void> =>
  sendWithoutResult(client, { method: isEnabled ? 'PUT' : 'DELETE', path: '/v2/auth/enable' });

/** Depending on the request, etcd lists a role as its name or as an object. */
const nameIn = (json: JsonValue, kind: string): string => textIn(json) || textIn(objectIn(json)[kind]);

function collection<Item>(client: V2Client, kind: 'user' | 'role', itemOf: (json: JsonObject) => Item) {
  const root = `/v2/auth/${kind}s`;
  const request = async (method: 'GET' | 'PUT', name: string, wanted: readonly number[], changes?: Changes) => {
    const body = changes && jsonBody({ [kind]: name, ...changes });
    const answer = await client.send({ method, path: pathBelow(root, name), ...(body && { body }) });
    // etcd creates a missing user when it is asked to change the password.
    if (answer.status === 201 && !wanted.includes(201))
      throw new V2Error(`the ${kind} did not exist, and etcd has created it`);
    return itemOf(bodyOf(withStatus(answer, wanted, true), kind));
  };
  return {
    async list(): Promise<string[]> {
      const answer = withStatus(await client.send({ method: 'GET', path: root }), [200], kind === 'user');
      return listIn(bodyOf(answer, `${kind}s`)[`${kind}s`]).map((json) => nameIn(json, kind));
    },
    get: (name: string) => request('GET', name, [200]),
    add: (name: string, fields: Changes) => request('PUT', name, [200, 201], fields),
    update: (name: string, changes: Changes) => request('PUT', name, [200], changes),
    remove: (name: string) => sendWithoutResult(client, { method: 'DELETE', path: pathBelow(root, name) }),
  };
}

export const usersApi = (client: V2Client) =>
  collection(client, 'user', ({ user, roles }) => ({
    name: textIn(user),
    roles: listIn(roles).map((role) => nameIn(role, 'role')),
  }));

export const rolesApi = (client: V2Client) =>
  collection(client, 'role', ({ role, permissions }) => {
    const { read, write } = objectIn(objectIn(permissions)['kv']);
    return { name: textIn(role), read: listIn(read).map(textIn), write: listIn(write).map(textIn) };
  });
