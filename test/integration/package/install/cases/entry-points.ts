import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { generateIdentity } from 'age-encryption';
import { startMember } from 'etcdctl';
import { bytes, connect, type ConnectOptions, json } from 'etcdctl/client';
import { doctor, saveBackup } from 'etcdctl/operations';
import type packageJson from '../../../../../package.json';
import { accessTo, type Cases, PATIENT_MS, withCluster, withFolder } from './case.ts';

/** A call that cannot connect waits for its whole timeout. */
const REFUSING = { endpoints: '127.0.0.1:1', timeoutMs: 3000 };

async function readWith(options: ConnectOptions): Promise<void> {
  await using etcd = await connect(options);
  await etcd.get('key');
}

const SECRET = Buffer.alloc(32, 1);
const NONCE = Buffer.alloc(24);
const OBJECT = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a', namespace: 'default' } });
const ENCRYPTED = Buffer.concat([
  Buffer.from('k8s:enc:secretbox:v1:key1:'),
  NONCE,
  xsalsa20poly1305(SECRET, NONCE).encrypt(Buffer.from(OBJECT)),
]);
const encryptionConfigOf = (secret: Buffer): string => `
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers: [secretbox: { keys: [{ name: key1, secret: ${secret.toString('base64')} }] }]`;

/** The type makes `npm run check` fail until a new entry point has its cases. */
export const ENTRY_POINT_CASES: Record<Exclude<keyof typeof packageJson.exports, './package.json'>, Cases> = {
  '.': {
    'a single member recovers its keys from disk after a kill': async () => {
      await using member = await startMember({ storage: 'disk', data: { key: 'value' }, startTimeoutMs: PATIENT_MS });
      await member.kill();
      await member.restart();
      assert.equal((await (await member.connect({ timeoutMs: PATIENT_MS })).get('key'))?.value, 'value');
    },
  },
  './client': {
    'a watch gets the bytes that the holder of a lock has written': () =>
      withCluster({}, async (cluster) => {
        await using etcd = await connect({ ...accessTo(cluster), values: bytes });
        const changes = await etcd.withValues(json()).watch('key');
        await etcd.withLock('lock', () => etcd.put('key', Buffer.from('[1]')));
        assert.deepEqual((await changes.next()).value.entry.value, [1]);
      }),
    'the client explains a refused connection': () =>
      assert.rejects(readWith(REFUSING), { reason: 'unavailable', message: /connection refused/ }),
    'the client names a missing certificate file': () =>
      assert.rejects(readWith({ ...REFUSING, tls: { ca: 'missing' } }), { reason: 'options', message: /missing/ }),
    'the client lists the names of a certificate for another host': () =>
      withCluster({ tls: true }, (cluster) =>
        assert.rejects(readWith({ ...accessTo(cluster), tls: { ...cluster.tls, serverName: 'other' } }), {
          reason: 'denied',
          message: /certificate.*localhost/,
        }),
      ),
    'the client refuses a certificate of another authority': () =>
      withCluster({ tls: true }, (cluster) =>
        assert.rejects(readWith({ ...accessTo(cluster), tls: { ...cluster.tls, ca: 'ca.pem' } }), { reason: 'denied' }),
      ),
    'onError gets the errors of Node.js unchanged': () =>
      withCluster({}, async (_, etcd) => {
        const errors: Error[] = [];
        const onError = (error: Error): void => void errors.push(error);
        for (const onChange of [() => void readFileSync('missing'), () => AbortSignal.abort().throwIfAborted()]) {
          await using map = await etcd.liveMap('key', { onChange, onError });
          await map.waitForRevision(await etcd.put('key', ''));
        }
        assert.equal(Object(errors[0]).code, 'ENOENT');
        assert.equal(errors.at(-1)?.name, 'AbortError');
      }),
    // Jest hides the events of the process, so matrix.test.ts looks for the warning in the output.
    'a live map warns about a value that it cannot decode, and continues': () =>
      withCluster({ data: { undecodable: '{', valid: '1' } }, async (_, etcd) => {
        assert.deepEqual([...(await etcd.withValues(json()).liveMap({ prefix: '' }))], [['valid', 1]]);
      }),
  },
  './operations': {
    'doctor examines a cluster with TLS and authentication': () =>
      withCluster({ tls: true, auth: true }, async (cluster) => {
        const { isOk, findings } = await doctor(accessTo(cluster), { hash: true, skip: ['disk', 'load', 'network'] });
        assert.ok(isOk, JSON.stringify(findings));
      }),
    'doctor tells the right encryption key from a wrong key': () =>
      withCluster({ data: { '/registry/secrets/default/a': ENCRYPTED } }, async (cluster) => {
        const accepts = async (secret: Buffer): Promise<boolean> =>
          (await doctor(accessTo(cluster), { checks: ['objects'], encryptionConfig: encryptionConfigOf(secret) })).isOk;
        assert.deepEqual([await accepts(SECRET), await accepts(Buffer.alloc(32, 2))], [true, false]);
      }),
    'doctor explains a refused connection': () => assert.rejects(doctor(REFUSING), /^EtcdError: .*connection refused/),
    'saveBackup saves a backup and removes the older backup': () =>
      withFolder((directory) =>
        withCluster({}, async (cluster, etcd) => {
          const older = await saveBackup(accessTo(cluster), { directory });
          await etcd.put('key', 'value');
          const { keys, removed } = await saveBackup(accessTo(cluster), { directory, keep: { last: 1 } });
          assert.deepEqual({ keys, removed }, { keys: 1, removed: [older.path] });
        }),
      ),
    'saveBackup encrypts a backup': () =>
      withFolder((directory) =>
        withCluster({}, async (cluster) => {
          const identity = `${directory}/key`;
          writeFileSync(identity, await generateIdentity());
          const { path } = await saveBackup(accessTo(cluster), {
            directory,
            encrypt: true,
            identity,
            keep: { within: '2d' },
          });
          assert.match(readFileSync(path, 'latin1'), /^age-encryption\.org/);
        }),
      ),
    'saveBackup names a missing directory': () =>
      withCluster({}, (cluster) =>
        assert.rejects(saveBackup(accessTo(cluster), { directory: 'missing' }), /^OperationError: .*missing/),
      ),
  },
};
