import type { Server, Socket } from 'node:net';
import { createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { type LogSink, messageOf } from '../../base/index.ts';
import { clientOf, type ServerTls, TlsAcceptor } from '../api/index.ts';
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
  let acceptor = new TlsAcceptor(materialOf(tls));
  const server = createTlsServer({ ...acceptor.options, ALPNProtocols: ['http/1.1'], noDelay: true });
  // Reload the certificate files for each new connection, because they may be replaced while the member runs.
  server.prependListener('connection', () => {
    try {
      const fresh = materialOf(tls);
      if (acceptor.isFor(fresh)) return;
      acceptor = new TlsAcceptor(fresh);
      server.setSecureContext(acceptor.options);
    } catch (error) {
      const fields = { error: messageOf(error) };
      log({ level: 'warn', message: 'the TLS files of members cannot be read again', fields });
    }
  });
  server.on('tlsClientError', (error: Error, socket: TLSSocket) => {
    reject(log, socket, error.message);
    socket.destroy();
  });
  server.on('secureConnection', (socket) => {
    socket.on('error', () => {}); // Errors are handled where the stream is read.
    const end = (refusal: string | undefined): void => {
      if (socket.destroyed) return;
      if (refusal === undefined) return take(socket);
      reject(log, socket, refusal);
      socket.destroy();
    };
    const verdict = acceptor.admit(socket) ?? checkAddress(socket, tls.settings);
    if (verdict instanceof Promise) void verdict.then(end);
    else end(verdict);
  });
  return server;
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
