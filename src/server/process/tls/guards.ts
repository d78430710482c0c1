/** A setting that restricts who may connect is never dropped silently: the server refuses to start, or warns. */
import type { LogEvent } from '../../../base/index.ts';
import type { FlagValues } from '../flags/values.ts';
import { placeOf } from '../listen.ts';
import type { ServerSettings, TlsSettings } from '../settings.ts';

/** The connections of clients, or the connections of other members. */
export interface Side {
  readonly name: 'client' | 'peer';
  /** The beginning of the names of most flags of this side. */
  readonly prefix: '' | 'peer-';
  readonly tls: TlsSettings;
  readonly urls: readonly string[];
  readonly hasTlsListener: boolean;
}

export const isSecure = (url: string): boolean => placeOf(url).isSecure;

export function sidesOf(settings: ServerSettings): Record<Side['name'], Side> {
  const { clientTls, peerTls, listenPeerUrls: peerUrls } = settings;
  const urls = [...settings.listenClientUrls, ...settings.listenClientHttpUrls];
  const hasTlsListener = [...urls, ...settings.listenMetricsUrls].some(isSecure);
  return {
    client: { name: 'client', prefix: '', tls: clientTls, urls, hasTlsListener },
    peer: { name: 'peer', prefix: 'peer-', tls: peerTls, urls: peerUrls, hasTlsListener: peerUrls.some(isSecure) },
  };
}

/** The names of the given settings that restrict certificates. */
function guardsOf({ name, prefix, tls }: Side): string[] {
  return [
    tls.clientCertAuth && `--${prefix}client-cert-auth`,
    tls.trustedCaFile !== '' && `--${prefix}trusted-ca-file`,
    tls.crlFile !== '' && `--${name}-crl-file`,
    tls.allowedHostnames.length > 0 && `--${name}-cert-allowed-hostname`,
    tls.allowedCommonNames.length > 0 &&
      (name === 'peer' ? '--peer-cert-allowed-cn' : 'client-transport-security.allowed-cn'),
  ].filter((guard) => guard !== false);
}

/** As in etcd, --client-cert-auth or a trusted CA makes client certificates mandatory. */
export const requiresCertificates = (tls: TlsSettings): boolean => tls.clientCertAuth || tls.trustedCaFile !== '';

const isGenerated = ({ auto, certFile, keyFile }: TlsSettings): boolean => auto && certFile === '' && keyFile === '';

const isGivenEmpty = (values: FlagValues, flag: string): boolean =>
  values.isGiven(flag) && values.list(flag).every((name) => name === '');

function hasPeers({ initialCluster, discoverySrv }: ServerSettings): boolean {
  return discoverySrv !== '' || new Set(initialCluster.split(',').map((member) => member.split('=')[0])).size > 1;
}

/** Returns why the server must not start with these guards, or undefined if it may. */
export function guardRefusal(settings: ServerSettings, values: FlagValues): string | undefined {
  for (const side of Object.values(sidesOf(settings))) {
    const { name, prefix, tls, hasTlsListener } = side;
    const hostnames = `${name}-cert-allowed-hostname`;
    if (isGivenEmpty(values, hostnames)) return `--${hostnames} is empty: give a host name, or leave the setting out`;
    const guards = guardsOf(side).join(', ');
    if (guards !== '' && isGenerated(tls) && hasTlsListener && (name === 'client' || hasPeers(settings)))
      return `--${prefix}auto-tls cannot be combined with ${guards}, because automatic TLS has no CA that signs certificates: give --${prefix}cert-file and --${prefix}key-file instead of --${prefix}auto-tls`;
  }
  return undefined;
}

/** etcd's warnings about a URL without TLS. */
const PLAIN_URL = {
  client: ['scheme is http or unix while', '--client-cert-auth'],
  peer: ['scheme is HTTP while', '--peer-client-cert-auth'],
} as const;

type Warn = (message: string, fields?: LogEvent['fields']) => void;

/** Warns about each guard that does not apply to some connections. */
export function warnAboutGuards(settings: ServerSettings, values: FlagValues, warn: Warn): void {
  for (const side of Object.values(sidesOf(settings))) {
    const { name, prefix, tls, urls, hasTlsListener } = side;
    const [plain, certAuth] = PLAIN_URL[name];
    const guards = guardsOf(side);
    const others = guards.filter((guard) => guard !== certAuth);
    for (const url of urls.filter((each) => !isSecure(each))) {
      const fields = { [`${name}-url`]: url };
      if (tls.certFile !== '' || tls.auto)
        warn(`${plain} key and cert files are present; ignoring key and cert files`, fields);
      if (tls.clientCertAuth) warn(`${plain} ${certAuth} is enabled; ignoring client cert auth for this URL`, fields);
      if (others.length > 0) warn('the settings have no effect on a URL without TLS', { ...fields, settings: others });
    }
    if (hasTlsListener && guards.length > 0 && !requiresCertificates(tls)) {
      const reason = `no certificate is requested without ${certAuth} or --${prefix}trusted-ca-file`;
      warn('the settings have no effect on incoming connections', { settings: guards, reason });
    }
    if (name === 'peer' && hasTlsListener && guards.length > 0 && isGenerated(tls))
      warn('with --peer-auto-tls, these settings keep other members from joining', { settings: guards });
    if (name === 'peer' && tls.clientCertFile + tls.clientKeyFile !== '' && tls.certFile === '' && !tls.auto)
      warn('--peer-client-cert-file and --peer-client-key-file have no effect without --peer-cert-file');
  }
  if (isGivenEmpty(values, 'peer-cert-allowed-cn') && settings.peerTls.allowedCommonNames.length === 0)
    warn('--peer-cert-allowed-cn is empty, so every common name is allowed');
}
