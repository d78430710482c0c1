import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { TextError } from '../../../base/index.ts';
import { isLoopback, isWildcard, urlOf } from '../../../base/etcd/member-urls.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import type { Place } from '../supervisors/supervisor.ts';
import type { Reach } from './reach.ts';
import { DEFAULTS, givenValueOf, isComplete, settingOf } from '../facts/index.ts';

/** How this process can reach a member. */
export interface Vantage extends Reach {
  readonly definition: MemberDefinition;
  /** The member's server certificate, if it can be read. */
  readonly certificate: X509Certificate | undefined;
}

type Address = Place & { readonly scheme: string };

const USUAL_LOOPBACK = ['127.0.0.1', '::1'];

const format = ({ scheme, host, port }: Address): string => urlOf(scheme, host, port);

const urlsOf = (definition: MemberDefinition, flag: string): string[] =>
  (givenValueOf(definition, flag) ?? '').split(',').flatMap((url) => url.trim() || []);

/** Parses URLs into addresses. A user name and password in a URL are dropped, because etcd ignores them. */
const addressesIn = (urls: readonly string[]): Address[] =>
  urls.flatMap((url) => {
    const [, scheme, bracketed, plain = '', port] =
      /^(https?):\/\/(?:[^/]*@)?(?:\[([^\]]+)\]|([\w.-]*)):(\d+)\/?$/i.exec(url) ?? [];
    return scheme && port ? { scheme: scheme.toLowerCase(), host: bracketed ?? plain, port } : [];
  });

/**
 * Returns the URL at which the member serves gRPC.
 * @throws TextError if the member's settings have no URL that this process can reach
 */
export function clientUrl(vantage: Vantage): string {
  const { definition, isIsolated } = vantage;
  const setting = settingOf(definition, 'listen-client-urls');
  // Nothing is dialled for a stopped container, so a guess does no harm, and lets doctor go on to the container's log.
  const usesDefault = setting === undefined ? isComplete(definition) || vantage.isDown : setting.value === '';
  const urls = usesDefault ? [DEFAULTS['listen-client-urls']] : urlsOf(definition, 'listen-client-urls');
  const advertised = addressesIn(urlsOf(definition, 'advertise-client-urls'));
  const tcp = addressesIn(urls);
  const socket = urls.map((url) => /^(unixs?):\/\/(.+)/.exec(url)).find(Boolean);
  if (socket && tcp.length === 0) {
    const path = definition.pathOf(socket[2] ?? '');
    definition.files.checkSocket(path);
    return `${socket[1]}://${path}`;
  }
  // If a pod starts etcd through a script, its listen URLs may be unknown while the pod is stopped.
  const isUnknown = setting !== undefined && setting.value === undefined;
  const url = best(tcp, isUnknown || tcp.length > 0 ? advertised : [], vantage);
  if (url !== undefined) return url;
  if (isIsolated)
    throw new TextError(`${definition.source} has its own network, and no address in it can be reached from here`);
  throw new TextError(
    setting?.value === undefined
      ? `the client URLs in ${definition.source} are known only when etcd starts`
      : `${setting.name} in ${setting.file} has no valid URL`,
  );
}

/** Returns the URLs that the member list has for the member. */
export const advertisedUrls = (definition: MemberDefinition): string[] =>
  addressesIn(urlsOf(definition, 'advertise-client-urls')).map(format);

/** Returns a URL of each listener that serves metrics, other than the one for gRPC. */
export function metricsUrls(vantage: Vantage): string[] {
  const { definition } = vantage;
  const hosts = addressesIn(urlsOf(definition, 'advertise-client-urls')).map(({ host }) => host);
  return ['listen-metrics-urls', 'listen-client-http-urls'].flatMap((flag) => {
    const listened = addressesIn(urlsOf(definition, flag));
    const others = listened
      .filter(({ host }) => isWildcard(host))
      .flatMap((address) => hosts.map((host) => ({ ...address, host })));
    return best(listened, others, vantage) ?? [];
  });
}

/**
 * Picks a host for which the server certificate is valid. Loopback is preferred, because it bypasses firewalls and load
 * balancers.
 */
function best(listened: Address[], advertised: Address[], vantage: Vantage): string | undefined {
  const { certificate } = vantage;
  const reachable = (vantage.isIsolated ? fromOutside : fromInside)(listened, advertised, vantage);
  const isNamed = ({ scheme, host }: Address): boolean =>
    scheme === 'http' || (isIP(host) === 0 ? certificate?.checkHost(host) : certificate?.checkIP(host)) !== undefined;
  const address = (certificate && reachable.find(isNamed)) ?? reachable[0];
  return address && format(address);
}

function fromInside(listened: Address[], advertised: Address[]): Address[] {
  const all = listened.flatMap((address) => {
    // With either `0.0.0.0` or `::`, Go listens on both IPv4 and IPv6.
    const hosts = isWildcard(address.host) ? USUAL_LOOPBACK : [address.host];
    const hasAlias = hosts.some((host) => USUAL_LOOPBACK.includes(host));
    return [...hosts, ...(hasAlias ? ['localhost'] : [])].map((host) => ({ ...address, host }));
  });
  return [
    ...all.filter(({ host }) => USUAL_LOOPBACK.includes(host)),
    ...all.filter(({ host }) => isLoopback(host)),
    ...all,
    ...advertised,
  ].filter(({ host }) => !isWildcard(host));
}

/** A name that an isolated member advertises comes last, because often only its own network resolves that name. */
function fromOutside(listened: Address[], advertised: Address[], reach: Reach): Address[] {
  const isForOthers = ({ host }: Address): boolean => !isWildcard(host) && !isLoopback(host);
  const named = [...listened, ...advertised].filter((each) => reach.mayLeadThere?.(each) ?? isForOthers(each));
  const outside = listened.flatMap((address) =>
    (reach.outside?.(address) ?? []).map((place) => ({ ...address, ...place })),
  );
  const usable = named.filter(({ host }) => !isWildcard(host));
  // Without Docker's records, an address in the member's settings is more certain than the network's own address.
  const certain = reach.redirects === undefined ? usable.filter(({ host }) => isIP(host) !== 0) : [];
  return [...certain, ...outside, ...usable];
}
