/** Two equal clusters, one for Go's etcdctl and one for ours. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { type ClusterOptions, type EtcdCluster, startCluster } from '../../support/servers/etcd-server.ts';
import { run } from '../../support/processes/run.ts';
import type { Step } from '../../support/processes/steps.ts';
import { subject } from '../../support/processes/subject.ts';

export class Pair {
  readonly clusters: readonly [go: EtcdCluster, ours: EtcdCluster];
  /** Shell commands that print the state of a cluster. `$GO` is Go's etcdctl. */
  effect = '$GO -o json ls -r --sort /';
  /** Replaces more text that differs between any two clusters. */
  mask = (text: string): string => text;

  private constructor(clusters: Pair['clusters']) {
    this.clusters = clusters;
  }

  static async start(options: ClusterOptions): Promise<Pair> {
    const startFor = async (program: string): Promise<EtcdCluster> => {
      const cluster = await startCluster(options);
      onTestFinished(() => cluster.stop());
      mkdirSync(join(cluster.directory, 'bin'));
      symlinkSync(program, join(cluster.directory, 'bin/etcdctl'));
      return cluster;
    };
    return new Pair(await Promise.all([startFor(options.release.etcdctl), startFor(subject('etcdctl'))]));
  }

  async shell(cluster: EtcdCluster, line: string, steps?: readonly Step[]) {
    const { directory, endpoints, credentials, options } = cluster;
    const urls = endpoints.map((endpoint) => `${credentials ? 'https' : 'http'}://${endpoint}`);
    const env = {
      PATH: `${directory}/bin:${process.env['PATH']}`,
      ETCDCTL_ENDPOINTS: urls.join(),
      ...(cluster === this.clusters[1] && { ETCDCTL_REPLACES: options.release.version }),
      GO: options.release.etcdctl,
      URLS: urls.join(),
      FIRST: urls[0],
      DEAD: 'http://127.0.0.1:1',
      TLS: '--ca-file pki/ca.crt --cert-file pki/client.crt --key-file pki/client.key',
    };
    const shell = async (command: string): Promise<void> => void (await this.shell(cluster, command));
    const result = await run({ argv: ['sh', '-c', line], cwd: directory, env, shell, ...(steps && { steps }) });
    const normal = (bytes: Buffer): string =>
      endpoints
        .reduce((text, endpoint, at) => text.replaceAll(endpoint, `m${at + 1}`), this.mask(bytes.toString('latin1')))
        .replaceAll(/"expiration":"[^"]+","ttl":(8\d{3}|9000)/g, 'TTL')
        // Go's password prompt runs stty, which complains about a pipe.
        .replaceAll(/^stty: .*\n/gm, '')
        // The help is in our own words.
        .replace(/(?<=^Incorrect Usage\.\n).*/s, '');
    return {
      stdout: normal(result.stdout),
      error: normal(result.stderr).split('\n')[0],
      exitCode: result.exitCode,
      hasEnded: !result.timedOut && result.stepFailure === undefined,
    };
  }
}

/** Compares stdout, the first line of stderr, the exit code and the effect of each line. */
export async function expectSame(pair: Pair, lines: readonly string[], steps?: readonly Step[]): Promise<void> {
  for (const line of lines) {
    const [go, ours] = await Promise.all(
      pair.clusters.map(async (cluster) => ({
        line,
        ...(await pair.shell(cluster, line, steps)),
        effect: (await pair.shell(cluster, pair.effect)).stdout,
      })),
    );
    expect(go).toMatchObject({ hasEnded: true, effect: expect.stringMatching(/./) });
    expect.soft(ours).toEqual(go);
  }
}
