import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writeContents } from '../../../tools/release/contents.ts';

it('a release has man pages, completions, and a license for each part of its SBOM', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'release-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await writeContents(directory, '2.36');
  const read = (name: string) => readFileSync(join(directory, name), 'utf8');

  expect(readdirSync(join(directory, 'man/man1'))).toEqual(expect.arrayContaining(['etcdctl.1', 'etcdutl.1']));
  expect(read('completions/_etcdutl')).toContain('#compdef etcdutl');
  const { components } = JSON.parse(read('sbom.cdx.json'));
  const names: string[] = components.map(({ name }: { name: string }) => name);
  expect(names).toEqual(
    expect.arrayContaining(['Bun', 'JavaScriptCore', 'BoringSSL', 'glibc', 'commander', 'etcd3', 'log-update']),
  );
  expect(names).not.toContain('vitest');
  const notices = read('licenses/runtime.txt') + read('licenses/packages.txt');
  expect(names.filter((name) => !notices.includes(`\n${name}`))).toEqual([]);
  expect(read('licenses/LGPL-2.1-or-later.txt')).toContain('GNU LESSER GENERAL PUBLIC LICENSE');
});
