import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { type LogSink, messageOf } from '../../base/index.ts';
import { clientOf, type ServerTls, tlsHandshakes } from '../api/index.ts';
import { addressRefusal } from './tls/san.ts';

export interface PeerTlsOptions {
  readonly material: () => ServerTls;
  readonly skipSanVerification: boolean;
}

/**
 * Creates a TLS server for connections from other members. Checks their certificates, and logs each rejected connection
 * with the reason. Does not use `node:https`, because Bun's version does not report failed connections.
 * @param take receives the accepted connections
 */
export function securePeers(tls: PeerTlsOptions, take: (socket: TLSSocket) => void, log: LogSink): Server {
  const admitted = (socket: TLSSocket): void => {
    const end = (refusal: string | undefined): void => {
      if (socket.destroyed) return;
      if (refusal === undefined) return take(socket);
      reject(log, socket, refusal);
      socket.destroy();
    };
    const verdict = checkAddress(socket, tls);
    if (typeof verdict === 'object') void verdict.then(end);
    else end(verdict);
  };
  const handshake = tlsHandshakes({
    material: tls.material,
    ALPNProtocols: ['http/1.1'],
    admitted,
    rejected: (socket, reason) => reject(log, socket, reason),
    notRenewed: (error) =>
      log({
        level: 'warn',
        message: 'the TLS files of members cannot be read again',
        fields: { error: messageOf(error) },
      }),
  });
  // The TLS socket reports the errors of its connection.
  return createServer({ noDelay: true }, (socket) => handshake(socket.on('error', () => {})));
}

function checkAddress(socket: TLSSocket, tls: PeerTlsOptions): ReturnType<typeof addressRefusal> {
  const peer = clientOf(socket);
  if (peer === undefined || tls.skipSanVerification || socket.remoteAddress === undefined) return undefined;
  return addressRefusal(peer, socket.remoteAddress);
}

function reject(log: LogSink, socket: Socket, reason: string): void {
  const serverName = 'servername' in socket && typeof socket.servername === 'string' ? socket.servername : '';
  const fields = {
    'remote-addr': `${socket.remoteAddress}:${socket.remotePort}`,
    'server-name': serverName,
    error: reason,
  };
  log({ level: 'warn', message: 'rejected connection on peer endpoint', fields });
}
