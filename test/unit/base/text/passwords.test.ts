import { expect, it } from 'vitest';
import { maskPasswords } from '../../../../src/base/text/passwords.ts';

it.each([
  ['http://a:2379,https://root:s3/c@ret@b:2379', 'http://a:2379,https://***@b:2379'],
  ['+ etcdctl -u root:secret ls', '+ etcdctl -u root:*** ls'],
  [`etcdctl --user 'root:two words' get k`, `etcdctl --user 'root:***' get k`],
  ['etcdctl --user=root:"two words" get k', 'etcdctl --user=root:*** get k'],
  ['ETCDCTL_USER=root:secret ROOT_PASS=secret x', 'ETCDCTL_USER=root:*** ROOT_PASS=*** x'],
  ['etcdctl user add root:secret failed', 'etcdctl user add root:*** failed'],
  ['echo secret | etcdctl user add root', 'echo *** | etcdctl user add root'],
  ['echo "a"b"c| etcdctl user add root', 'echo ***| etcdctl user add root'],
])('the password in %s is masked', (text, masked) => {
  expect(maskPasswords(text)).toBe(masked);
});

it.each([
  'log in with --user=NAME:PASSWORD',
  'docker run --user 1001:1001 etcd',
  'journalctl -u etcd: no lines',
  'http://a:2379/x@y',
  `echo ${'"'.repeat(60)}`,
])('%s has no password', (text) => {
  expect(maskPasswords(text)).toBe(text);
});
