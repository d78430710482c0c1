import type { Socket } from 'node:net';
import { sleep } from '../../base/index.ts';
import type { JsonValue } from '../../base/text/parse-json.ts';
import { bodyOf, foreignAnswer, integerIn, listIn, objectIn, textIn } from './answers.ts';
import type { V2Client } from './client.ts';
import { Unavailable, V2Error } from './errors.ts';
import type { Answer } from './exchange.ts';
import { encodeFields, type Fields, pathBelow, type V2Request } from './request.ts';

/** A key or a directory, with the fields that `--output=json` prints. */
export type KeyNode = {
  readonly key: string;
  readonly dir: true | undefined;
  readonly value: string;
  readonly nodes: readonly KeyNode[] | null;
  readonly createdIndex: bigint;
  readonly modifiedIndex: bigint;
  readonly expiration: string | undefined;
  /** In seconds. */
  readonly ttl: bigint | undefined;
};

/** The result of a read, a change or a watch. */
export interface KeyEvent {
  readonly action: string;
  readonly node: KeyNode;
  readonly prevNode: KeyNode | null;
  /** The index of the store when the answer began. */
  readonly index: string;
}

/** Keeps a watch from spinning if a proxy ends each answer at once. */
const EMPTY_ANSWER_PAUSE_MS = 100;

const keyPath = (key: string, query: Fields): string =>
  `${pathBelow('/v2/keys', key)}?${encodeFields(query)}`.replace(/\?$/, '');

/** @throws V2Error such as `100: Key not found (/a) [7]` */
export async function requestKey(
  client: V2Client,
  method: V2Request['method'],
  key: string,
  query: Fields,
  form?: Fields,
): Promise<KeyEvent> {
  const body = form && { type: 'application/x-www-form-urlencoded', text: encodeFields(form) };
  try {
    return eventOf(await client.send({ method, path: keyPath(key, query), ...(body && { body }) }));
  } catch (error) {
    // Go tries a creation or a deletion at one endpoint only, and so prints that endpoint's error without a list.
    const isBare = error instanceof Unavailable && (method === 'DELETE' || query['prevExist'] === false);
    throw isBare ? new V2Error(error.lastMessage, error.explanations) : error;
  }
}

/** Yields each change after `afterIndex`, or from now on if that is 0. Ends when `signal` fires. */
export async function* watchKey(
  client: V2Client,
  key: string,
  { afterIndex, recursive }: { readonly afterIndex: bigint; readonly recursive: boolean },
  signal: AbortSignal,
): AsyncGenerator<KeyEvent> {
  let waitIndex = afterIndex > 0n ? afterIndex + 1n : 0n;
  const watchSockets = new Map<string, Socket>();
  try {
    while (!signal.aborted) {
      const path = keyPath(key, { wait: true, waitIndex, recursive });
      const nextTryMs = performance.now() + EMPTY_ANSWER_PAUSE_MS;
      const answer = await client.send({ method: 'GET', path, watchSockets }, signal);
      if (answer.status === 200 && answer.text === '') {
        await sleep(nextTryMs - performance.now());
        continue;
      }
      const event = eventOf(answer);
      waitIndex = event.node.modifiedIndex + 1n;
      yield event;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    for (const socket of watchSockets.values()) socket.destroy();
  }
}

function eventOf(answer: Answer): KeyEvent {
  if (answer.status !== 200 && answer.status !== 201) {
    const { errorCode, message, cause, index } = bodyOf(answer, 'message');
    throw new V2Error(`${integerIn(errorCode)}: ${textIn(message)} (${textIn(cause)}) [${integerIn(index)}]`);
  }
  const { action, node, prevNode } = bodyOf(answer, 'node');
  if (typeof action !== 'string' || objectIn(node) !== node) throw foreignAnswer(answer);
  const index = String(answer.headers['x-etcd-index'] ?? 0);
  return { action, node: nodeOf(node), prevNode: prevNode ? nodeOf(prevNode) : null, index };
}

function nodeOf(json: JsonValue): KeyNode {
  const { key, dir, value, nodes, createdIndex, modifiedIndex, expiration, ttl } = objectIn(json);
  return {
    key: textIn(key),
    dir: dir === true || undefined,
    value: textIn(value),
    nodes: nodes ? listIn(nodes).map(nodeOf) : null,
    createdIndex: integerIn(createdIndex),
    modifiedIndex: integerIn(modifiedIndex),
    expiration: textIn(expiration) || undefined,
    ttl: integerIn(ttl) || undefined,
  };
}
