/**
 * Kubernetes objects that the API server cannot read. The fixes for a namespace that stays in Terminating are kubectl
 * commands, so test/slow/kubernetes/incidents.test.ts runs them on a real control plane.
 */
import { createCipheriv, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { runPrinted } from '../../../../support/printed-commands.ts';
import { describeIncidents, firstCommandOf } from './incident.ts';
import { endpointsOf, type Scene } from './scene.ts';

const KEY = '/registry/secrets/default/db';
const secret = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db', namespace: 'default' } });
const [oldKey, newKey] = [randomBytes(32), randomBytes(32)];

/** Starts a member with a namespace and these versions of a Secret. */
async function withSecret(scene: Scene, ...versions: string[]): Promise<string[]> {
  const host = await scene.one();
  await host.go(
    'put',
    '/registry/namespaces/default',
    '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"default"}}',
  );
  for (const value of versions) await host.go('put', KEY, value);
  return [endpointsOf(host), '--objects'];
}

function writeConfig(scene: Scene, ...keys: (readonly [name: string, secret: Buffer])[]): string {
  const providers = keys.map(([name, bytes]) => ({ aescbc: { keys: [{ name, secret: bytes.toString('base64') }] } }));
  const path = join(scene.directory, 'encryption.json');
  writeFileSync(
    path,
    JSON.stringify({ kind: 'EncryptionConfiguration', resources: [{ resources: ['secrets'], providers }] }),
  );
  return `--encryption-config=${path}`;
}

/** The Secret is encrypted with the old key, named key1, and the configuration has only the new key. */
async function withReplacedKey(scene: Scene, newName: string): Promise<string[]> {
  const args = await withSecret(scene);
  const iv = randomBytes(16);
  const cipher = createCipheriv('aes-256-cbc', oldKey, iv);
  const value = Buffer.concat([Buffer.from('k8s:enc:aescbc:v1:key1:'), iv, cipher.update(secret), cipher.final()]);
  writeFileSync(join(scene.directory, 'value'), value);
  expect(await runPrinted(`etcdctl put ${KEY} ${args[0]} < value`, { cwd: scene.directory })).toMatchObject({
    code: 0,
  });
  return [...args, writeConfig(scene, [newName, newKey])];
}

async function deleteAsTold(scene: Scene, fix: string): Promise<void> {
  await scene.paste(firstCommandOf(fix));
  expect(await scene.paste(`etcdutl snapshot get before-deletion-*.db ${KEY} --keys-only`)).toContain(KEY);
}

describeIncidents('an unreadable Kubernetes object', [
  {
    cause: 'a damaged value whose intact version is in the history',
    code: 'object-damaged',
    build: (scene) => withSecret(scene, secret, secret.slice(0, 50), 'damaged again'),
    cure: async (scene, fix) => {
      await scene.paste(firstCommandOf(fix));
      expect(await scene.host(1).go('get', KEY)).toContain(secret);
    },
  },
  {
    cause: 'a damaged value whose history is compacted',
    code: 'object-damaged',
    build: async (scene) => {
      const args = await withSecret(scene, secret, secret.slice(0, 50));
      await scene.host(1).go('compaction', '5');
      return args;
    },
    cure: deleteAsTold,
  },
  {
    cause: 'an encryption key that was removed too early',
    code: 'encryption-key-missing',
    build: (scene) => withReplacedKey(scene, 'key2'),
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^add the aescbc key "key1" as the last provider of secrets/);
      writeConfig(scene, ['key2', newKey], ['key1', oldKey]);
    },
  },
  {
    cause: 'an encryption key that was replaced under the same name',
    code: 'encryption-key-wrong',
    build: (scene) => withReplacedKey(scene, 'key1'),
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^add the earlier secret under the same name/);
      writeConfig(scene, ['key1', newKey], ['key1', oldKey]);
    },
  },
  {
    cause: 'an encryption key that is lost for good',
    code: 'encryption-key-missing',
    build: (scene) => withReplacedKey(scene, 'key2'),
    cure: async (scene, fix) => {
      // The object may be intact, so the fix has no command that deletes it.
      expect(fix).not.toMatch(/\bdel\b/);
      expect(fix).toContain('delete the keys that --write-out=json lists');
      const host = scene.host(1);
      const { findings } = await scene.doctor(endpointsOf(host), '--objects', writeConfig(scene, ['key2', newKey]));
      const listed = findings.find(({ code }) => code === 'encryption-key-missing')?.values?.keys;
      expect(listed).toBe(KEY);
      await host.go('del', String(listed));
    },
  },
]);
