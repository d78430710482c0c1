import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { writeContents } from '../../../../tools/release/contents.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

interface Component {
  readonly name: string;
  readonly copyright?: string;
  /** Only the components of the runtime have external references. */
  readonly externalReferences?: readonly [{ readonly url: string }];
}

/** The only parts that may have a link in place of a copyright line. docs/internals/releasing.md says why. */
const WITHOUT_COPYRIGHT = [
  'Bun',
  'cssparser',
  'libc++abi',
  'selectors',
  'TigerBeetle',
  'uucode',
  'crypto-browserify',
  'https-browserify',
  'jest-mock',
  'querystring-es3',
  'string_decoder',
  'timers-browserify',
];

const directory = temporaryFolder('release-');
let components: readonly Component[];
const read = (name: string) => readFileSync(join(directory, name), 'utf8');

beforeAll(async () => {
  await writeContents(directory, '2.36');
  ({ components } = JSON.parse(read('sbom.cdx.json')));
});

it('a release includes man pages, completions, and a license for each component in its SBOM', () => {
  expect(readdirSync(join(directory, 'man/man1'))).toEqual(expect.arrayContaining(['etcdctl.1', 'etcdutl.1']));
  expect(read('completions/_etcdutl')).toContain('#compdef etcdutl');
  const names = components.map(({ name }) => name);
  expect(names).toEqual(
    expect.arrayContaining(['Bun', 'JavaScriptCore', 'BoringSSL', 'glibc', 'commander', 'etcd3', 'log-update']),
  );
  expect(names).not.toContain('vitest');
  const notices = read('licenses/runtime.txt') + read('licenses/packages.txt');
  expect(names.filter((name) => !notices.includes(`\n${name}`))).toEqual([]);
  expect(read('licenses/LGPL-2.1-or-later.txt')).toContain('GNU LESSER GENERAL PUBLIC LICENSE');
});

it('each component of the bundled runtime has a copyright notice in the SBOM and in runtime.txt', () => {
  const parts = components.filter(({ externalReferences }) => externalReferences !== undefined);
  expect(parts.filter(({ copyright }) => copyright === undefined).map(({ name }) => name)).toEqual(WITHOUT_COPYRIGHT);
  const notices = read('licenses/runtime.txt');
  for (const { name, copyright = 'For the copyright holders, see the source.', externalReferences } of parts) {
    const lines = copyright.split('\n');
    for (const line of lines) {
      expect(line, name).toMatch(/copyright|^\(C\) |^Authored by /i);
      expect(line, name).not.toMatch(/[<[](?:year|yyyy|author|owner|copyright)/i);
    }
    expect(notices, name).toContain(`${[externalReferences?.[0].url, ...lines].join('\n  ')}\n`);
  }
});

it('Bun, BoringSSL and glibc have identifiers with their versions in the SBOM', () => {
  const identified = (name: string) => components.find((component) => component.name === name);
  expect(identified('Bun')).toMatchObject({ purl: expect.stringMatching(/^pkg:npm\/bun@\d/) });
  expect(identified('BoringSSL')).toMatchObject({ cpe: expect.stringMatching(/^cpe:2\.3:a:google:boringssl:\w+:/) });
  expect(identified('glibc')).toMatchObject({ cpe: expect.stringMatching(/^cpe:2\.3:a:gnu:glibc:2\.\d+:/) });
});

it("each bundled package has a notice, even without a license file, and NOTICE credits etcd's protocol files", () => {
  const packages = read('licenses/packages.txt').split(/^-{80}$/m);
  expect(packages.filter((text) => !/copyright/i.test(text))).toEqual([]);
  expect(packages.find((text) => text.includes('@bufbuild/protobuf'))).toMatch(
    /Buf Technologies[^]*Google Inc|Google Inc[^]*Buf/,
  );
  expect(read('NOTICE')).toContain('The etcd Authors');
});

it('runtime.txt has the sentences that the IJG and OpenSSL licenses require', () => {
  const notices = read('licenses/runtime.txt');
  expect(notices).toContain('This software is based in part on the work of the Independent JPEG Group.');
  expect(notices).toContain('This product includes software developed by the OpenSSL Project');
  expect(notices).toContain('This product includes cryptographic software written by Eric Young');
});
