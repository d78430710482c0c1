import { EventEmitter } from 'node:events';
import { expect, it } from 'vitest';
import { ClientSession } from '../../../../../src/protocol/grpc/http2/index.ts';
import { emptySettings } from '../../../../support/grpc/bad-server.ts';

const PING = Buffer.from([0, 0, 8, 6, 0, 0, 0, 0, 0, ...Buffer.alloc(8)]);
const MORE_THAN_THE_LIMIT = 10_100;
const CANCEL = 8;
const nothing = (): void => {};

/** A session whose socket accepts one write, and then no more. */
function blockedSession() {
  const methods = { write: () => false, destroy: nothing, ref: nothing, unref: nothing };
  const socket = Object.assign(new EventEmitter(), { destroyed: false, bytesRead: 0, ...methods });
  return {
    socket,
    session: new ClientSession(socket, 'connect', { settled: nothing, goAway: nothing, closed: nothing }),
  };
}

it('the resets of our own calls do not count as a flood of the peer', () => {
  const { socket, session } = blockedSession();
  const listener = {
    response: nothing,
    data: nothing,
    trailers: nothing,
    end: nothing,
    drain: nothing,
    close: nothing,
  };
  const streams = Array.from({ length: MORE_THAN_THE_LIMIT }, () => session.request({}, listener));
  socket.emit('data', emptySettings);
  socket.emit('connect');
  for (const stream of streams) stream.close(CANCEL);
  socket.emit('data', PING);
  expect([streams.at(-1)!.id, session.isDestroyed]).toEqual([2 * MORE_THAN_THE_LIMIT - 1, false]);
});

it('a server that sends pings without reading their answers is disconnected', () => {
  const { socket, session } = blockedSession();
  socket.emit('connect');
  socket.emit('data', Buffer.concat([emptySettings, ...Array.from({ length: MORE_THAN_THE_LIMIT }, () => PING)]));
  expect(session.isDestroyed).toBe(true);
});
