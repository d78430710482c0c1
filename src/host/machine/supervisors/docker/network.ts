/** Finds the addresses at which the node reaches the ports of a container. */
import { isLoopback, isWildcard } from '../../../../base/etcd/member-urls.ts';
import { listOf, type Mapping, mappingOf, textOf } from '../../definition/mapping.ts';
import { containerWithId, type DockerContainer, runSettingsOf, shortId, textsOf } from './containers.ts';
import type { ContainerNetwork, Place } from '../supervisor.ts';

export const hasOwnNetwork = ({ hostConfig }: DockerContainer): boolean => hostConfig['NetworkMode'] !== 'host';

export class DockerNetwork implements ContainerNetwork {
  readonly #container: DockerContainer;
  readonly #networks: ReadonlyMap<string, Mapping>;

  constructor(container: DockerContainer, root: string) {
    const ownerId = /^container:(.*)/.exec(textOf(container.hostConfig['NetworkMode']))?.[1];
    this.#container = (ownerId && containerWithId(root, ownerId)) || container;
    const networks = Object.entries(mappingOf(this.#settings['Networks']));
    this.#networks = new Map(networks.map(([name, fields]) => [name, mappingOf(fields)]));
  }

  get #settings(): Mapping {
    return mappingOf(this.#container.config['NetworkSettings']);
  }

  /** The container's addresses. A stopped container has none, because Docker gives them to other containers. */
  get addresses(): string[] {
    if (this.#container.state !== 'running') return [];
    const all = (field: string): string[] => [...this.#networks.values()].flatMap((each) => textOf(each[field]) || []);
    return [...all('IPAddress'), ...all('GlobalIPv6Address')];
  }

  isIn(network: string): boolean {
    return this.#networks.has(network);
  }

  namesIn(other: ContainerNetwork): string[] {
    const { id, name } = this.#container;
    return [...this.#networks].flatMap(([network, fields]) => {
      if (!other.isIn(network)) return [];
      const names = [name, shortId(id), ...textsOf(fields['Aliases']), ...textsOf(fields['DNSNames'])];
      const fixed = textOf(mappingOf(fields['IPAMConfig'])['IPv4Address']);
      const hostname = textOf(runSettingsOf(this.#container)['Hostname']);
      // The default network has no DNS, so a name there may well be the name of another machine.
      const known =
        network === 'bridge' && other !== this
          ? []
          : [...names, ...names.map((each) => `${each}.${network}`), hostname];
      return [...known, fixed, ...this.addresses].filter(Boolean).map((each) => each.toLowerCase());
    });
  }

  published(port: string): Place[] {
    const { state, hostConfig } = this.#container;
    const bindings = mappingOf(state === 'running' ? this.#settings['Ports'] : hostConfig['PortBindings']);
    return listOf(bindings[`${port}/tcp`])
      .map(mappingOf)
      .flatMap(({ HostIp: ip, HostPort: hostPort }) => {
        const host = isWildcard(textOf(ip)) ? (ip === '::' ? '::1' : '127.0.0.1') : textOf(ip);
        return /^[1-9]\d*$/.test(textOf(hostPort)) ? { host, port: textOf(hostPort) } : [];
      });
  }

  placesOf({ host, port }: Place, isOnNode: boolean): Place[] {
    if (isLoopback(host)) return [];
    const own = this.addresses.filter((address) => isWildcard(host) || address === host);
    const published = this.published(port).filter((place) => isOnNode || !isLoopback(place.host));
    return [...published, ...own.map((address) => ({ host: address, port }))];
  }
}
