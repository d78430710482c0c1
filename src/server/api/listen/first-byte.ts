import type { Socket } from 'node:net';

/** The TLS record type of a ClientHello. */
const HANDSHAKE = 0x16;

/** Detects from the first byte whether a client starts with TLS. The byte stays readable. */
export function tellTls(socket: Socket, tell: (isTls: boolean) => void): void {
  const look = (): void => {
    const bytes: Buffer | null = socket.read();
    if (bytes === null) return;
    socket.removeListener('readable', look);
    // Remove the listener before `unshift`, as in `sniff`.
    socket.unshift(bytes);
    tell(bytes[0] === HANDSHAKE);
  };
  socket.on('readable', look);
}
