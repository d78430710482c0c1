import { expect, it } from 'vitest';
import { wrapHints } from '../../../../src/cli/io/wrap-hints.ts';

it.each([
  [
    'an ID',
    '  hint: write the lease as 694d8b1f2a3c4e05 instead',
    '  hint: write the lease as\n    694d8b1f2a3c4e05 instead',
  ],
  [
    'a final command',
    'hint: to see them: etcdctl lease list --cacert=a.crt',
    'hint: to see them:\n  etcdctl lease list --cacert=a.crt',
  ],
  [
    'a command with a variable',
    'hint: then run: ETCDCTL_API=3 etcdctl get a b',
    'hint: then run:\n  ETCDCTL_API=3 etcdctl get a b',
  ],
  ['a pipe', 'hint: as one line: cat all keys | sort | head', 'hint: as one line:\n  cat all keys | sort | head'],
  [
    'a command in backticks',
    'hint: first run `etcdctl user add root` now',
    'hint: first run\n  `etcdctl user add root` now',
  ],
  [
    'a path with a space',
    'cause: cannot read /mnt/my disk/ca.crt here',
    'cause: cannot read\n  /mnt/my disk/ca.crt here',
  ],
  ['a quoted path', "hint: the member's file is 'my own.crt' now", "hint: the member's file is\n  'my own.crt' now"],
  [
    'a sentence after a colon',
    'hint: wait: the member is still starting',
    'hint: wait: the member is\n  still starting',
  ],
])('a hint is broken between its words, and not inside %s', (_, hint, expected) => {
  expect(wrapHints(`${hint}\n`, 30)).toBe(`${expected}\n`);
});

it.each([
  'Error: a first line that scripts may search for\n',
  '  hint: a line that fits\n',
  '  hint: etcdctl member add m4 --peer-urls=URL\n',
])('a line stays as it is if it is no hint, fits, or is only a command: %j', (text) => {
  expect(wrapHints(text, 30)).toBe(text);
});

it.each([
  'openssl pkcs12 -in client.p12 -nocerts -nodes -out client.key',
  'openssl enc -d OPTIONS -in backup.db.enc >snapshot.db',
  'ansible-vault decrypt --output=- backup.db >snapshot.db',
  '7z l /var/backups/etcd/snapshot.7z',
  'unrar l /var/backups/etcd/snapshot.rar',
  'mkdir extracted && tar -xf etcd-03:00.tgz -C extracted && etcdutl salvage extracted/member',
  'watch … --until=put && COMMAND',
])('a command stays on one line even if no flag follows its program: %s', (command) => {
  expect(wrapHints(`hint: first run: ${command}\n`, 30)).toBe(`hint: first run:\n  ${command}\n`);
});
