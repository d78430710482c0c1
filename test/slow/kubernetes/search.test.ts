/** Compares `grep` with kubectl and jq, on Kubernetes 1.16 and etcd 3.3 in the middle of a rotation of the encryption key. */
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runPrinted } from '../../support/printed-commands.ts';
import { type EtcdRelease, findRelease } from '../../support/servers/binaries.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { kubernetesFolder, minorReleaseIn } from '../../support/servers/kubernetes.ts';
import { skipped } from '../../support/skipped.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { ControlPlane } from './control-plane.ts';

const TIMEOUT_MS = 600_000;
const ADDRESS = '127.96.0.17';
const PASSWORD = 'hunter"2';

const [key1, key2] = ['key1', 'key2'].map((name) => ({ name, secret: randomBytes(32).toString('base64') }));
const STAGES = {
  plain: [{ identity: {} }],
  old: [{ aescbc: { keys: [key1] } }, { identity: {} }],
  new: [{ aescbc: { keys: [key2, key1] } }, { identity: {} }],
};

const object = (kind: string, name: string, rest: object) => ({ apiVersion: 'v1', kind, metadata: { name }, ...rest });
const list = (items: readonly object[]) => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

const objectsWith = (address: string, name: string) => [
  object('Service', name, { spec: { clusterIP: address, ports: [{ port: 80 }] } }),
  object('ConfigMap', name, { data: { 'app.conf': `port = 80\nhost = "${address}"\n` } }),
  object('Pod', name, {
    spec: { containers: [{ name: 'web', image: 'web', env: [{ name: 'DB', value: `${address}:5432` }] }] },
  }),
];

const folder = kubernetesFolder('KUBE116_BIN');
const release = findRelease('3.3');
if (minorReleaseIn(folder) === undefined || release === undefined)
  skipped('grep finds what kubectl finds', 'needs KUBE116_BIN and ETCD_BIN_33');
else describe('grep on Kubernetes 1.16', { timeout: TIMEOUT_MS }, () => suite(release));

function suite(etcdRelease: EtcdRelease): void {
  let directory: string;
  let etcd: Awaited<ReturnType<typeof startCluster>>;
  let plane: ControlPlane;
  const run = (script: string) => {
    const env = { ...plane.env, ETCDCTL_ENDPOINTS: etcd.endpoints[0], ETCDCTL_COMMAND_TIMEOUT: '60s' };
    return runPrinted(`set -o pipefail; ${script}`, { env, cwd: directory, timeoutMs: TIMEOUT_MS });
  };
  const linesOf = async (script: string) => {
    const { code, out, err } = await run(script);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    return out.trimEnd().split('\n').sort();
  };
  /** Returns the keys of the objects that a filter of jq selects. */
  const keysByKubectl = (kinds: string, filter: string) =>
    linesOf(`kubectl get ${kinds} --all-namespaces -o json | jq -r '.items[] | select(${filter}) |
      "/registry/\\(.kind | ascii_downcase | sub("service"; "services/spec"))s/\\(.metadata.namespace)/\\(.metadata.name)"'`);

  beforeAll(async () => {
    directory = temporaryFolder('search-');
    plane = new ControlPlane(directory, { folder, isOld: true });
    etcd = await startCluster({ release: etcdRelease });
    for (const [stage, providers] of Object.entries(STAGES)) {
      await plane.stop();
      await plane.startApiServer(`http://${etcd.endpoints[0]?.replace('http://', '')}`, providers);
      const secrets = [
        object('Secret', `${stage}-with`, { stringData: { login: `user=app\npassword=${PASSWORD}\n` } }),
        object('Secret', `${stage}-without`, { stringData: { login: 'user=app' } }),
      ];
      await plane.kubectl('apply -f -', list(secrets));
    }
    const account = object('ServiceAccount', 'default', { automountServiceAccountToken: false });
    const objects = [account, ...objectsWith(ADDRESS, 'wanted'), ...objectsWith(`${ADDRESS}1`, 'longer')];
    await plane.kubectl('create -f -', list(objects));
    const config = JSON.parse(readFileSync(plane.encryptionConfig, 'utf8'));
    config.resources[0].providers = [{ aescbc: { keys: [key2] } }, { identity: {} }];
    writeFileSync(join(directory, 'only-new.json'), JSON.stringify(config));
    await run('etcdctl snapshot save backup.db');
  }, TIMEOUT_MS);

  afterAll(async () => {
    await plane.stop();
    await etcd.stop();
  });

  describe.each(['etcdctl grep', 'etcdutl snapshot grep backup.db'])('%s', (grep) => {
    it('the objects with an address are those that kubectl and jq find', async () => {
      const filter = `any(.. | strings; test("\\\\b${ADDRESS}\\\\b"))`;
      const expected = await keysByKubectl('services,configmaps,pods,secrets', filter);
      expect(expected).toHaveLength(3);
      expect(await linesOf(`${grep} -lF --word-regexp ${ADDRESS} --encryption-config=encryption.json`)).toEqual(
        expected,
      );
    });

    it('the Secrets with a text are those that kubectl and jq find, and their data is not shown', async () => {
      const expected = await keysByKubectl('secrets', `any(.data[]; @base64d | contains(${JSON.stringify(PASSWORD)}))`);
      expect(expected).toHaveLength(3);
      const search = `${grep} --encryption-config=encryption.json`;
      expect(await linesOf(`${search} -F '${PASSWORD}'`)).toEqual(expected.map((key) => `${key}: data.login`));
      const everything = (await linesOf(`${search} . /registry/secrets/`)).join('\n');
      expect(everything).toContain('last-applied-configuration');
      expect(everything).not.toMatch(/hunter|user=|dXNlcj1hcH/);
    });

    it('--raw names the Secrets that are plain, and those that have the old key', async () => {
      const keysOf = (stage: string) => ['with', 'without'].map((end) => `/registry/secrets/default/${stage}-${end}`);
      expect(await linesOf(`${grep} --raw -L '^k8s:enc:' /registry/secrets/`)).toEqual(keysOf('plain'));
      expect(await linesOf(`${grep} --raw '^k8s:enc:aescbc:v1:key1:' /registry/secrets/`)).toEqual(keysOf('old'));
    });

    it('without the old key, a search that finds nothing fails', async () => {
      expect(await run(`${grep} nowhere-to-be-found --encryption-config=encryption.json`)).toMatchObject({ code: 8 });
      const { code, err } = await run(`${grep} nowhere-to-be-found --encryption-config=only-new.json`);
      expect(code).toBe(1);
      expect(err).toContain('2 values could not be decrypted');
    });
  });
}
