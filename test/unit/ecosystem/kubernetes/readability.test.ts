/** Tests which objects an encryption configuration is held responsible for, when several API servers share one etcd. */
import { createCipheriv } from 'node:crypto';
import { expect, it } from 'vitest';
import { parseEncryptionConfig } from '../../../../src/ecosystem/kubernetes/encryption/config.ts';
import { parseRegistryKey, readabilityChecker } from '../../../../src/ecosystem/kubernetes/index.ts';

const [OWN_SECRET, OTHER_SECRET] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];

function encrypted(secret: Buffer, keyName: string): Buffer {
  const iv = Buffer.alloc(16, 3);
  const cipher = createCipheriv('aes-256-cbc', secret, iv);
  const object = JSON.stringify({ kind: 'Route', apiVersion: 'route.openshift.io/v1', metadata: { name: 'a' } });
  return Buffer.concat([Buffer.from(`k8s:enc:aescbc:v1:${keyName}:`), iv, cipher.update(object), cipher.final()]);
}

/** @param name the one resource that the configuration lists, with a key that is named 1 */
async function stateOf(name: string, key: string, value: Buffer): Promise<string> {
  const providers = [{ aescbc: { keys: [{ name: '1', secret: OWN_SECRET.toString('base64') }] } }];
  const file = JSON.stringify({ kind: 'EncryptionConfiguration', resources: [{ resources: [name], providers }] });
  const check = await readabilityChecker(await parseEncryptionConfig(Buffer.from(file)), new Set(['cats.example.com']));
  return check(Buffer.from(key), value, parseRegistryKey(key)?.kind ?? '').state;
}

it.each([
  ['secrets', '/openshift.io/routes/shop/a'],
  ['*.*', '/openshift.io/oauth/accesstokens/a'],
  ['rolebindings.rbac.authorization.k8s.io', '/openshift.io/rolebindings/shop/a'],
  ['routes.route.openshift.io', '/openshift.io/oauth/accesstokens/a'],
  ['routes.route.openshift.io', '/kubernetes.io/secrets/shop/a'],
  ['secrets', '/registry/wardle.example.com/flunders/shop/a'],
])('a configuration for %s does not judge %s, which another API server may have encrypted', async (name, key) => {
  expect(await stateOf(name, key, encrypted(OTHER_SECRET, '1'))).toBe('not-decrypted');
  expect(await stateOf(name, key, encrypted(OTHER_SECRET, '2'))).toBe('not-decrypted');
});

it.each([
  ['secrets', '/kubernetes.io/secrets/shop/a', 'wrong-key'],
  ['routes.route.openshift.io', '/openshift.io/routes/shop/a', 'wrong-key'],
  ['flunders.wardle.example.com', '/registry/wardle.example.com/flunders/shop/a', 'wrong-key'],
  ['configmaps', '/registry/secrets/shop/a', 'no-provider'],
  ['configmaps', '/kubernetes.io/secrets/shop/a', 'no-provider'],
  ['secrets', '/registry/example.com/cats/shop/a', 'no-provider'],
])('a configuration for %s that cannot decrypt %s is at fault: %s', async (name, key, state) => {
  expect(await stateOf(name, key, encrypted(OTHER_SECRET, '1'))).toBe(state);
});

it('an object that the configuration does not list is checked if one of its keys decrypts the object', async () => {
  expect(await stateOf('secrets', '/openshift.io/routes/shop/a', encrypted(OWN_SECRET, '1'))).toBe('readable');
});
