import { createServer, type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { type LogSink, messageOf } from '../../base/index.ts';
import { clientOf, type ServerTls, tlsHandshakes } from '../api/index.ts';
import type { TlsSettings } from './settings.ts';
import { refusalOf } from './tls/allowed.ts';
import type { TlsFiles } from './tls/material.ts';
import type { Verdict } from './tls/revocations.ts';
import { addressRefusal } from './tls/san.ts';

export interface PeerTlsOptions {
  readonly files: TlsFiles;
  readonly settings: TlsSettings;
  readonly revoked: Verdict;
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion: 'TLSv1.2' | 'TLSv1.3' | undefined;
  readonly ciphers: string | undefined;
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
    const verdict = checkAddress(socket, tls.settings);
    if (typeof verdict === 'object') void verdict.then(end);
    else end(verdict);
  };
  const handshake = tlsHandshakes({
    material: () => materialOf(tls),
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

function materialOf({ files, settings, revoked, minVersion, maxVersion, ciphers }: PeerTlsOptions): ServerTls {
  const { cert, key, ca } = files.read();
  return {
    cert,
    key,
    ...(ca !== undefined && { clientCa: ca }),
    clientCertificates: settings.clientCertAuth || ca !== undefined ? 'required' : 'none',
    minVersion,
    maxVersion,
    ciphers,
    refusalOf: (peer) => revoked(peer) ?? refusalOf(peer, settings),
  };
}

function checkAddress(socket: TLSSocket, settings: TlsSettings): ReturnType<typeof addressRefusal> {
  const peer = clientOf(socket);
  if (peer === undefined || settings.skipSanVerification || socket.remoteAddress === undefined) return undefined;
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
