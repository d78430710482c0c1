/** Certificates, and requests that find out whom a running server admits. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import http, { type IncomingMessage } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { expect } from 'vitest';
import { Metrics } from '../../../../src/server/metrics/index.ts';
import { openPeers } from '../../../../src/server/process/open-peers.ts';
import type { ServerSettings } from '../../../../src/server/process/settings.ts';
import { revocationList } from '../../../support/certificate-builder.ts';
import { atEnd } from '../../../support/cleanups.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';
import { portOf } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

export type Side = 'client' | 'peer';

const folder = temporaryFolder('security-');
export const at = (name: string): string => join(folder, name);
export const pairOf = (name: string) => ({
  cert: readFileSync(at(`${name}.crt`)),
  key: readFileSync(at(`${name}.key`)),
});

/** The authority `ca` has signed `good`, `other`, `comma` and `remote`. Another authority has signed `foreign`. */
export async function writeCertificates(): Promise<void> {
  const [ca, foreign] = await Promise.all([issueAuthority('ca'), issueAuthority('foreign')]);
  const hosts = ['127.0.0.1'];
  await writePair(folder, 'ca', ca);
  await writePair(folder, 'good', await ca.issue({ commonName: 'good', hosts: [...hosts, 'good.example'] }));
  await writePair(folder, 'other', await ca.issue({ commonName: 'other', hosts }));
  await writePair(folder, 'comma', await ca.issue({ commonName: 'other,good', hosts }));
  await writePair(folder, 'remote', await ca.issue({ commonName: 'remote', hosts: ['192.0.2.10'] }));
  await writePair(folder, 'ed25519', await ca.issue({ commonName: 'good', hosts, keyType: 'Ed25519' }));
  await writePair(folder, 'foreign', await foreign.issue({ commonName: 'good', hosts }));
  writeFileSync(at('crl'), revocationList([new X509Certificate(pairOf('other').cert).serialNumber]));
}

export class Server {
  readonly settings: ServerSettings;

  constructor(settings: ServerSettings) {
    this.settings = settings;
  }

  /** Returns undefined if the server refuses the connection. */
  ask(side: Side, options: RequestOptions = {}): Promise<IncomingMessage | undefined> {
    const url = `${(side === 'client' ? this.settings.listenClientUrls : this.settings.listenPeerUrls)[0]}/version`;
    const { get } = url.startsWith('https') ? https : http;
    return new Promise((resolve) => {
      const request = get(url, { agent: false, rejectUnauthorized: false, ...options }, resolve);
      request.on('error', () => resolve(undefined));
      atEnd(() => request.destroy());
    });
  }

  async admitted(side: Side): Promise<string[]> {
    const names = ['nobody', 'good', 'other', 'comma', 'foreign'];
    const answers = await Promise.all(names.map((name) => this.ask(side, name === 'nobody' ? {} : pairOf(name))));
    return names.filter((_, i) => answers[i]?.statusCode === 200);
  }
}

export const admits =
  (side: Side, ...names: string[]) =>
  async (server: Server): Promise<void> =>
    expect(await server.admitted(side)).toEqual(names);

export const presents =
  (side: Side, commonName: string) =>
  async (server: Server): Promise<void> =>
    expect(((await server.ask(side))!.socket as TLSSocket).getPeerCertificate().subject.CN).toBe(commonName);

export const speaks =
  (allowed: RequestOptions, forbidden: RequestOptions) =>
  async (server: Server): Promise<void> => {
    for (const side of ['client', 'peer'] as const) {
      expect((await server.ask(side, allowed))?.statusCode).toBe(200);
      expect(await server.ask(side, forbidden)).toBeUndefined();
    }
  };

/** Lets the member connect to a peer with this certificate. Returns the name that the member has shown, if it got through. */
export async function dial({ settings }: Server, certificate: string): Promise<string | undefined> {
  let shown: string | undefined;
  const options = { ...pairOf(certificate), requestCert: true, rejectUnauthorized: false };
  const peer = https.createServer(options, ({ socket }, response) => {
    shown = String((socket as TLSSocket).getPeerCertificate().subject?.CN ?? 'nobody');
    response.writeHead(404).end();
  });
  await once(peer.listen(0, '127.0.0.1'), 'listening');
  const { network } = await openPeers({ ...settings, listenPeerUrls: [] }, new Metrics(), () => undefined);
  await network.clusterAt([`https://127.0.0.1:${portOf(peer)}`]).catch(() => undefined);
  network.close();
  peer.close();
  return shown;
}
