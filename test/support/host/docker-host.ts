/**
 * Writes the files of Docker containers into a folder that stands for a node. recorded-node/docker-containers.jsonl has the
 * files of Docker 20.10 for three members in the network `app`, of which the first publishes 2379, and for a single
 * member that advertises 127.0.0.1:2379 and publishes that port as 12379.
 */
import { readFileSync } from 'node:fs';
import { type Mapping, mappingOf, textOf } from '../../../src/host/machine/definition/mapping.ts';
import { NodeRoot } from './node-root.ts';

export type Name = 'app-e1-1' | 'app-e2-1' | 'app-e3-1' | 'milvus-etcd';

const recorded: { config: Mapping; hostConfig: Mapping }[] = readFileSync(
  new URL('recorded-node/docker-containers.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line));

export interface Changes {
  /** Replaces fields of config.v2.json, of its `State` and `Config`, and of hostconfig.json. */
  readonly config?: Mapping;
  readonly state?: Mapping;
  readonly settings?: Mapping;
  readonly hostConfig?: Mapping;
  readonly dataRoot?: string;
}

export const STOPPED: Changes = { state: { Running: false, Pid: 0, FinishedAt: '2030-01-01T00:00:00Z' } };

export class DockerHost extends NodeRoot {
  constructor() {
    super({ '/proc/1/cmdline': 'systemd\0' });
    this.link('/proc/self/ns/net', 'net:[1]');
  }

  /** Gives a container the layers that the storage driver overlay2 keeps, with these files in its image. */
  image(id: string, files: Readonly<Record<string, string>> = {}): void {
    this.put(`/var/lib/docker/image/overlay2/layerdb/mounts/${id}/mount-id`, id);
    this.put(`/var/lib/docker/overlay2/${id}/lower`, 'image');
    for (const [path, text] of Object.entries(files)) this.put(`/var/lib/docker/overlay2/image${path}`, text);
  }

  /** A running container gets a process too. Returns the container's ID. */
  container(name: Name, { dataRoot = '/var/lib/docker', ...changes }: Changes = {}): string {
    const files = recorded.find(({ config }) => config['Name'] === `/${name}`) ?? { config: {}, hostConfig: {} };
    const State = { ...mappingOf(mappingOf(files.config)['State']), ...changes.state };
    const Config = { ...mappingOf(mappingOf(files.config)['Config']), ...changes.settings };
    const config: Mapping = { ...files.config, State, Config, ...changes.config };
    const hostConfig: Mapping = { ...files.hostConfig, ...changes.hostConfig };
    const id = textOf(config['ID']);
    this.put(`${dataRoot}/containers/${id}/config.v2.json`, JSON.stringify(config));
    this.put(`${dataRoot}/containers/${id}/hostconfig.json`, JSON.stringify(hostConfig));
    const pid = Number(State['Pid']);
    if (pid === 0) return id;
    this.process(pid, [config['Path'], config['Args']].flat().map(textOf));
    this.put(`/proc/${pid}/cgroup`, `0::/system.slice/docker-${id}.scope\n`);
    this.link(`/proc/${pid}/ns/net`, hostConfig['NetworkMode'] === 'host' ? 'net:[1]' : `net:[${pid}]`);
    return id;
  }
}
