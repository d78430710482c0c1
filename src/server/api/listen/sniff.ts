import type { Socket } from 'node:net';

/** The HTTP/2 connection preface. */
const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

export type Protocol = 'h2' | 'http/1.1';

/** Detects the protocol from the first bytes, which stay readable. Never calls back if the client sends none. */
export function sniff(socket: Socket, tell: (protocol: Protocol) => void): void {
  let seen = Buffer.alloc(0);
  const look = (): void => {
    const bytes: Buffer | null = socket.read();
    if (bytes === null) return;
    seen = Buffer.concat([seen, bytes]);
    const begin = seen.subarray(0, PREFACE.length).toString('latin1');
    if (begin.length < PREFACE.length && PREFACE.startsWith(begin)) return;
    socket.removeListener('readable', look);
    // Remove the listener before `unshift`, which makes the bytes readable again and would call `look` in an endless
    // loop.
    socket.unshift(seen);
    tell(begin === PREFACE ? 'h2' : 'http/1.1');
  };
  socket.on('readable', look);
}
