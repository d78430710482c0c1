import { type LogSink, systemClock } from '../../base/index.ts';
import type { PeerIdentity } from '../../protocol/grpc/index.ts';
import type { Metrics } from '../metrics/index.ts';
import { HttpPeers, type PeerTls } from '../peer/index.ts';
import { localAddressOf } from './local-address.ts';
import { versionOf } from './member-options.ts';
import { type Listeners, listenForPeers } from './peer-listener.ts';
import type { ServerSettings } from './settings.ts';
import { refusalOf } from './tls/allowed.ts';
import { cipherList } from './tls/cipher-suites.ts';
import { type TlsFiles, tlsFiles, type TlsMaterial } from './tls/material.ts';
import { revocations } from './tls/revocations.ts';
import { tlsVersion } from './tls/versions.ts';
import { boundUrl } from './listen.ts';

export interface Peers {
  readonly network: HttpPeers;
  readonly peers: Listeners;
}

/** Opens the network between members: the client for outgoing connections, and the peer listeners. */
export async function openPeers(settings: ServerSettings, metrics: Metrics, log: LogSink): Promise<Peers> {
  const { peerTls } = settings;
  const server = tlsFiles(peerTls, 'server', 'peer-');
  const client = tlsFiles(peerTls, 'client', 'peer-');
  const revoked = revocations(peerTls.crlFile);
  const minVersion = tlsVersion(settings.tlsMinVersion) ?? 'TLSv1.2';
  const maxVersion = tlsVersion(settings.tlsMaxVersion);
  const ciphers = cipherList(settings.cipherSuites);
  // As in etcd, the same list of allowed certificate names applies to incoming and outgoing connections.
  const allowed = (peer: PeerIdentity): string | undefined => refusalOf(peer, peerTls);
  const { address: localAddress, notes } = localAddressOf(settings);
  for (const note of notes) log(note);
  const network = new HttpPeers({
    clock: systemClock,
    metrics,
    log,
    version: versionOf(settings),
    readTimeoutMs: settings.raftReadTimeoutMs,
    localAddress,
    // Do not verify the peers' certificates with --peer-auto-tls. Each member then generates its own self-signed
    // certificate, which no CA has signed.
    tls: () =>
      client && dialTls(client, { minVersion, maxVersion, ciphers, verify: !peerTls.auto, refusalOf: allowed }),
  });
  const peers = await listenForPeers({
    urls: settings.listenPeerUrls,
    tls: server && { files: server, settings: peerTls, revoked, minVersion, maxVersion, ciphers },
    handle: (request, response) => void network.handle(request, response),
    log,
  });
  for (const [at, url] of settings.listenPeerUrls.entries()) {
    log({ level: 'info', message: 'serving peer traffic', fields: { address: boundUrl(url, peers.addresses[at]) } });
  }
  return { network, peers };
}

function dialTls(files: TlsFiles, common: Omit<PeerTls, keyof TlsMaterial>): PeerTls {
  const { cert, key, ca } = files.read();
  return { ...common, cert, key, ca };
}
