import { type LogSink, systemClock } from '../../base/index.ts';
import type { Metrics } from '../metrics/index.ts';
import { HttpPeers } from '../peer/index.ts';
import { localAddressOf } from './local-address.ts';
import { versionOf } from './member-options.ts';
import { type Listeners, listenForPeers } from './peer-listener.ts';
import type { ServerSettings } from './settings.ts';
import { refusalOf } from './tls/allowed.ts';
import { cipherList } from './tls/cipher-suites.ts';
import { sidesOf } from './tls/guards.ts';
import { listenerTls } from './tls/listener.ts';
import { tlsFiles } from './tls/material.ts';
import { tlsVersion } from './tls/versions.ts';
import { WatchedFile } from './tls/watched-file.ts';
import { boundUrl } from './listen.ts';

export interface Peers {
  readonly network: HttpPeers;
  readonly peers: Listeners;
}

/** Opens the network between members: the client for outgoing connections, and the peer listeners. */
export async function openPeers(settings: ServerSettings, metrics: Metrics, log: LogSink): Promise<Peers> {
  const { peerTls } = settings;
  const material = listenerTls(settings, sidesOf(settings).peer);
  const client = tlsFiles(peerTls, 'client', 'peer-');
  const ciphers = cipherList(settings.cipherSuites);
  const { auto, trustedCaFile, allowedCommonNames, allowedHostnames } = peerTls;
  // With --peer-auto-tls, each member generates a certificate that no CA has signed. A guard still has to hold.
  const verify = !auto || trustedCaFile !== '' || allowedCommonNames.length + allowedHostnames.length > 0;
  // A member without a certificate can still connect to members with TLS.
  const authorities = trustedCaFile === '' ? undefined : new WatchedFile(trustedCaFile);
  const { address: localAddress, notes } = localAddressOf(settings);
  for (const note of notes) log(note);
  const network = new HttpPeers({
    clock: systemClock,
    metrics,
    log,
    version: versionOf(settings),
    readTimeoutMs: settings.raftReadTimeoutMs,
    localAddress,
    tls: () => ({
      ...(client?.read() ?? { cert: undefined, key: undefined, ca: authorities?.read() }),
      minVersion: tlsVersion(settings.tlsMinVersion) ?? 'TLSv1.2',
      maxVersion: tlsVersion(settings.tlsMaxVersion),
      ciphers,
      verify,
      // As in etcd, the same list of allowed certificate names applies to incoming and outgoing connections.
      refusalOf: (peer) => refusalOf(peer, peerTls),
    }),
  });
  const peers = await listenForPeers({
    urls: settings.listenPeerUrls,
    tls: material && { material, skipSanVerification: peerTls.skipSanVerification },
    handle: (request, response) => void network.handle(request, response),
    log,
  });
  for (const [at, url] of settings.listenPeerUrls.entries()) {
    log({ level: 'info', message: 'serving peer traffic', fields: { address: boundUrl(url, peers.addresses[at]) } });
  }
  return { network, peers };
}
