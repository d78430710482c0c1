// What the standalone executable contains besides JavaScript. Bun's npm package has no license files, so the list
// follows LICENSE.md in Bun's repository.
import { execFileSync } from 'node:child_process';
import { bunFor, bunVersion, hostTarget } from '../standalone/targets.ts';

export interface RuntimePart {
  readonly name: string;
  readonly version: string | undefined;
  /** An SPDX expression. */
  readonly license: string;
  readonly source: string;
}

/** The release fails with another version, until the list has been compared with its LICENSE.md. */
const LISTED_BUN_VERSION = '1.5.0';

/** Name, license, repository on GitHub, and the name in Bun's `process.versions`. */
const PARTS: readonly (readonly [string, string, string, string?])[] = [
  ['Bun', 'MIT', 'oven-sh/bun', 'bun'],
  ['JavaScriptCore', 'LGPL-2.0-or-later AND BSD-2-Clause', 'oven-sh/WebKit', 'webkit'],
  ['BoringSSL', 'Apache-2.0 AND OpenSSL AND ISC', 'oven-sh/boringssl', 'boringssl'],
  ['base64', 'BSD-2-Clause', 'aklomp/base64'],
  ['Brotli', 'MIT', 'google/brotli'],
  ['c-ares', 'MIT', 'c-ares/c-ares', 'ares'],
  ['Highway', 'Apache-2.0', 'google/highway'],
  ['ICU', 'Unicode-3.0', 'unicode-org/icu', 'icu'],
  ['libarchive', 'BSD-2-Clause', 'libarchive/libarchive'],
  ['libdeflate', 'MIT', 'ebiggers/libdeflate'],
  ['libjpeg-turbo', 'IJG AND BSD-3-Clause AND Zlib', 'libjpeg-turbo/libjpeg-turbo'],
  ['libspng', 'BSD-2-Clause', 'randy408/libspng'],
  ['libwebp', 'BSD-3-Clause', 'webmproject/libwebp'],
  ['llhttp', 'MIT', 'nodejs/llhttp', 'llhttp'],
  ['lol-html', 'BSD-3-Clause', 'cloudflare/lol-html', 'lolhtml'],
  ['ls-hpack', 'MIT', 'litespeedtech/ls-hpack'],
  ['ls-qpack', 'MIT', 'litespeedtech/ls-qpack'],
  ['lsquic', 'MIT AND BSD-3-Clause', 'litespeedtech/lsquic'],
  ['mimalloc', 'MIT', 'microsoft/mimalloc', 'mimalloc'],
  ['picohttpparser', 'MIT', 'h2o/picohttpparser'],
  ['simdutf', 'Apache-2.0', 'simdutf/simdutf'],
  ['SQLite', 'blessing', 'sqlite/sqlite', 'sqlite'],
  ['TinyCC', 'LGPL-2.1-only', 'tinycc/tinycc', 'tinycc'],
  ['uSockets', 'Apache-2.0', 'uNetworking/uSockets', 'usockets'],
  ['uucode', 'MIT', 'jacobsandlund/uucode'],
  ['uWebSockets', 'Apache-2.0', 'uNetworking/uWebSockets', 'uwebsockets'],
  ['zlib-ng', 'Zlib', 'zlib-ng/zlib-ng'],
  ['Zstandard', 'BSD-3-Clause', 'facebook/zstd', 'zstd'],
];

/** @param glibcVersion undefined if the executable contains no C library */
export function runtimeParts(glibcVersion: string | undefined): RuntimePart[] {
  if (bunVersion !== LISTED_BUN_VERSION) throw new Error(`update tools/release/runtime-parts.ts for Bun ${bunVersion}`);
  const printed = execFileSync(bunFor(hostTarget()), ['-p', 'JSON.stringify(process.versions)'], { encoding: 'utf8' });
  const versions: Record<string, string> = JSON.parse(printed);
  const glibc = {
    name: 'glibc',
    version: glibcVersion,
    license: 'LGPL-2.1-or-later',
    source: 'https://sourceware.org/glibc/',
  };
  return [
    ...PARTS.map(([name, license, repository, key = '']) => ({
      name,
      version: versions[key],
      license,
      source: `https://github.com/${repository}`,
    })),
    ...(glibcVersion === undefined ? [] : [glibc]),
  ];
}
