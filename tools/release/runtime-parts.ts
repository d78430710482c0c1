// What the standalone executable contains besides our bundle. Bun's npm package has no license files, so the list
// follows LICENSE.md in Bun's repository, and the copyright lines are copied from the files of each part.
import { execFileSync } from 'node:child_process';
import { bunFor, bunVersion, hostTarget } from '../standalone/targets.ts';

export interface RuntimePart {
  readonly name: string;
  readonly version: string | undefined;
  /** An SPDX expression. */
  readonly license: string;
  readonly source: string;
  /** Empty if the copyright line is unknown, because a guessed line would be a false notice. */
  readonly copyright: readonly string[];
  /** The identifiers by which scanners find a part's vulnerabilities. */
  readonly identifiers?: { readonly purl: string; readonly cpe?: string } | undefined;
}

/** With any other Bun version, the release fails until this list has been checked against that version's LICENSE.md. */
const LISTED_BUN_VERSION = '1.5.0';

/**
 * The libraries that Bun links or has ported code from: name, license, GitHub repository, and the name in Bun's
 * `process.versions`. Bun links libuv only on Windows.
 */
const PARTS: readonly (readonly [string, string, string, string?])[] = [
  ['Bun', 'MIT', 'oven-sh/bun', 'bun'],
  ['JavaScriptCore', 'LGPL-2.0-or-later AND BSD-2-Clause', 'oven-sh/WebKit', 'webkit'],
  ['BoringSSL', 'Apache-2.0 AND OpenSSL AND ISC', 'oven-sh/boringssl', 'boringssl'],
  ['base64', 'BSD-2-Clause', 'aklomp/base64'],
  ['Brotli', 'MIT', 'google/brotli'],
  ['c-ares', 'MIT', 'c-ares/c-ares', 'ares'],
  ['cssparser', 'MPL-2.0', 'servo/rust-cssparser'],
  ['diff-match-patch', 'Apache-2.0', 'google/diff-match-patch'],
  ['esbuild', 'MIT', 'evanw/esbuild'],
  ['Highway', 'Apache-2.0', 'google/highway'],
  ['ICU', 'Unicode-3.0 AND ICU AND BSD-2-Clause AND BSD-3-Clause AND NAIST-2003', 'unicode-org/icu', 'icu'],
  ['libarchive', 'BSD-2-Clause', 'libarchive/libarchive'],
  ['libc++abi', 'Apache-2.0 WITH LLVM-exception', 'llvm/llvm-project'],
  ['libdeflate', 'MIT', 'ebiggers/libdeflate'],
  ['libjpeg-turbo', 'IJG AND BSD-3-Clause AND Zlib', 'libjpeg-turbo/libjpeg-turbo'],
  ['libspng', 'BSD-2-Clause', 'randy408/libspng'],
  ['libuv', 'MIT AND BSD-2-Clause AND ISC', 'libuv/libuv'],
  ['libwebp', 'BSD-3-Clause', 'webmproject/libwebp'],
  ['llhttp', 'MIT', 'nodejs/llhttp', 'llhttp'],
  ['lol-html', 'BSD-3-Clause', 'cloudflare/lol-html', 'lolhtml'],
  ['ls-hpack', 'MIT', 'litespeedtech/ls-hpack'],
  ['ls-qpack', 'MIT', 'litespeedtech/ls-qpack'],
  ['lsquic', 'MIT AND BSD-3-Clause', 'litespeedtech/lsquic'],
  ['mimalloc', 'MIT', 'microsoft/mimalloc', 'mimalloc'],
  ['Node.js', 'MIT', 'nodejs/node'],
  ['picohttpparser', 'MIT', 'h2o/picohttpparser'],
  ['Rust standard library', 'MIT', 'rust-lang/rust'],
  ['rust-argon2', 'MIT', 'sru-systems/rust-argon2'],
  ['selectors', 'MPL-2.0', 'servo/stylo'],
  ['simdutf', 'Apache-2.0', 'simdutf/simdutf'],
  ['SQLite', 'blessing', 'sqlite/sqlite', 'sqlite'],
  ['stb_image', 'MIT', 'nothings/stb'],
  ['TigerBeetle', 'Apache-2.0', 'tigerbeetle/tigerbeetle'],
  ['TinyCC', 'LGPL-2.1-only', 'tinycc/tinycc', 'tinycc'],
  ['uSockets', 'Apache-2.0', 'uNetworking/uSockets', 'usockets'],
  ['uucode', 'MIT', 'jacobsandlund/uucode'],
  ['uWebSockets', 'Apache-2.0', 'uNetworking/uWebSockets', 'uwebsockets'],
  ['zlib-ng', 'Zlib', 'zlib-ng/zlib-ng'],
  ['Zstandard', 'BSD-3-Clause', 'facebook/zstd', 'zstd'],
  // `bun check`, `bun lint` and `bun fmt`. Only the build for Linux removes unused parts of Bun.
  ['Biome', 'MIT', 'biomejs/biome'],
  ['ESLint', 'MIT', 'eslint/eslint'],
  ['Oxc', 'MIT', 'oxc-project/oxc'],
  ['Prettier', 'MIT', 'prettier/prettier'],
  ['typescript-eslint', 'MIT', 'typescript-eslint/typescript-eslint'],
  ['typescript-go', 'Apache-2.0', 'microsoft/typescript-go', 'typescript'],
];

/** The copyright lines of each part, by its name in `PARTS`. */
const COPYRIGHT: Readonly<Record<string, readonly string[]>> = {
  JavaScriptCore: [
    'Copyright (C) 1999-2001 Harri Porten (porten@kde.org)',
    'Copyright (C) 2001 Peter Kelly (pmk@post.com)',
    'Copyright (C) 2003-2024 Apple Inc. All rights reserved.',
  ],
  BoringSSL: [
    'Copyright 2023 The BoringSSL Authors',
    'Copyright 1995-2016 The OpenSSL Project Authors. All Rights Reserved.',
    'Copyright (c) 2002, Oracle and/or its affiliates. All rights reserved.',
    'Copyright 2005 Nokia. All rights reserved.',
  ],
  base64: [
    'Copyright (c) 2005-2007, Nick Galbreath',
    'Copyright (c) 2015-2017, Wojciech Mula',
    'Copyright (c) 2016-2017, Matthieu Darbois',
    'Copyright (c) 2013-2022, Alfred Klomp',
  ],
  Brotli: ['Copyright (c) 2009, 2010, 2013-2016 by the Brotli Authors.'],
  'c-ares': [
    'Copyright (c) 1998 Massachusetts Institute of Technology',
    'Copyright (c) 2007 - 2023 Daniel Stenberg with many contributors, see AUTHORS file.',
  ],
  'diff-match-patch': ['Copyright 2018 The diff-match-patch Authors.'],
  esbuild: ['Copyright (c) 2020 Evan Wallace'],
  Highway: ['Copyright (c) The Highway Project Authors. All rights reserved.'],
  ICU: [
    'Copyright © 2016-2024 Unicode, Inc.',
    'Copyright (c) 1995-2016 International Business Machines Corporation and others',
    'Copyright 2006-2011, the V8 project authors. All rights reserved.',
    // The dictionaries for word breaks, which are also in an executable with only English locales.
    'Copyright (C) 2006-2008, Google Inc.',
    'Copyright (c) 1999 TaBE Project.',
    'Copyright (c) 1999 Pai-Hsiang Hsiao.',
    'Copyright (c) 1999 Computer Systems and Communication Lab, Institute of Information Science, Academia Sinica.',
    'Copyright 1996 Chih-Hao Tsai @ Beckman Institute, University of Illinois',
    'Copyright 2000, 2001, 2002, 2003 Nara Institute of Science and Technology. All Rights Reserved.',
    'Copyright (C) 2013 Brian Eugene Wilson, Robert Martin Campbell.',
    'Copyright (c) 2013, LeRoy Benjamin Sharon',
  ],
  libarchive: ['The libarchive distribution as a whole is Copyright by Tim Kientzle'],
  libdeflate: ['Copyright 2016 Eric Biggers', 'Copyright 2024 Google LLC'],
  'libjpeg-turbo': [
    'Copyright (C) 2009-2026 D. R. Commander',
    'Copyright (C) 2015, 2020 Google, Inc.',
    'Copyright (C) 2019-2020 Arm Limited',
    'Copyright (C) 2015-2016, 2018 Matthieu Darbois',
    'Copyright (C) 2011-2016 Siarhei Siamashka',
    'Copyright (C) 2015 Intel Corporation',
    'Copyright (C) 2013-2014 Linaro Limited',
    'Copyright (C) 2009, 2012 Pierre Ossman for Cendio AB',
    'Copyright (C) 2009-2011 Nokia Corporation and/or its subsidiary(-ies)',
    'Copyright (C) 1999-2006 MIYASAKA Masaru',
    'Copyright (C) 1999 Ken Murchison',
    'Copyright (C) 1991-2020 Thomas G. Lane, Guido Vollbeding',
  ],
  libspng: ['Copyright (c) 2018-2021, Randy <randy408@protonmail.com>'],
  libuv: [
    'Copyright (c) 2015-present libuv project contributors.',
    'Copyright Joyent, Inc. and other Node contributors. All rights reserved.',
    'Copyright Niels Provos',
    'Copyright the Internet Systems Consortium, Inc.',
  ],
  libwebp: ['Copyright 2010 Google Inc. All Rights Reserved.'],
  llhttp: ['Copyright Fedor Indutny, 2018.'],
  'lol-html': ['Copyright (C) 2019, Cloudflare, Inc.', 'Copyright (C) 2019, Ivan Nikulin'],
  'ls-hpack': ['Copyright (c) 2018 LiteSpeed Technologies Inc'],
  'ls-qpack': ['Copyright (c) 2018 - 2021 LiteSpeed Technologies Inc'],
  lsquic: [
    'Copyright (c) 2017 - 2018 LiteSpeed Technologies Inc',
    'Copyright 2015 The Chromium Authors. All rights reserved.',
  ],
  mimalloc: ['Copyright (c) 2018-2025 Microsoft Corporation, Daan Leijen'],
  'Node.js': [
    'Copyright Node.js contributors. All rights reserved.',
    'Copyright Joyent, Inc. and other Node contributors. All rights reserved.',
  ],
  picohttpparser: ['Copyright (c) 2009-2014 Kazuho Oku, Tokuhiro Matsuno, Daisuke Murase, Shigeo Mitsunari'],
  'Rust standard library': ['Copyright (c) 2014-2026 The Rust Project Developers'],
  'rust-argon2': ['Copyright (c) 2017 Martijn Rijkeboer <mrr@sru-systems.com>'],
  simdutf: ['Copyright 2021 The simdutf authors'],
  SQLite: ['The author disclaims copyright to this source code.'],
  stb_image: ['Copyright (c) 2017 Sean Barrett'],
  TinyCC: ['Copyright (c) 2001-2004 Fabrice Bellard'],
  uSockets: ['Authored by Alex Hultman, 2018-2019. Intellectual property of third-party.'],
  uWebSockets: ['Authored by Alex Hultman, 2018-2020. Intellectual property of third-party.'],
  'zlib-ng': ['(C) 1995-2025 Jean-loup Gailly and Mark Adler'],
  Zstandard: ['Copyright (c) 2016-2022, Meta Platforms, Inc. and affiliates. All rights reserved.'],
  Biome: [
    'Copyright (c) 2023 Biome Developers and Contributors.',
    'Copyright (c) 2020-2023 Rome Tools is Rome Tools, Inc. and its affiliates.',
  ],
  ESLint: ['Copyright OpenJS Foundation and other contributors, <www.openjsf.org>'],
  Oxc: ['Copyright (c) 2024-present VoidZero Inc. & Contributors', 'Copyright (c) 2023 Boshen'],
  Prettier: ['Copyright © James Long and contributors'],
  'typescript-eslint': ['Copyright (c) 2019 typescript-eslint and other contributors'],
  'typescript-go': ['Copyright (c) Microsoft Corporation. All rights reserved.'],
};

/** The npm packages that Bun embeds: polyfills and type declarations. */
const PACKAGES: readonly Pick<RuntimePart, 'name' | 'license' | 'copyright'>[] = [
  { name: '@types/node', license: 'MIT', copyright: ['Copyright (c) Microsoft Corporation.'] },
  { name: 'acorn', license: 'MIT', copyright: ['Copyright (C) 2012-2022 by various contributors (see AUTHORS)'] },
  { name: 'acorn-walk', license: 'MIT', copyright: ['Copyright (C) 2012-2020 by various contributors (see AUTHORS)'] },
  { name: 'assert', license: 'MIT', copyright: ['Copyright (c) 2009 Thomas Robinson <280north.com>'] },
  {
    name: 'browserify-zlib',
    license: 'MIT',
    copyright: ['Copyright (c) 2014-2015 Devon Govett <devongovett@gmail.com>'],
  },
  { name: 'buffer', license: 'MIT', copyright: ['Copyright (c) 2013 Feross Aboukhadijeh, and other contributors.'] },
  {
    name: 'constants-browserify',
    license: 'MIT',
    copyright: ['Copyright (c) 2013 Julian Gruber <julian@juliangruber.com>'],
  },
  { name: 'crypto-browserify', license: 'MIT', copyright: [] },
  { name: 'domain-browser', license: 'MIT', copyright: ['Copyright © 2013+ Bevry Pty Ltd'] },
  { name: 'events', license: 'MIT', copyright: ['Copyright Joyent, Inc. and other Node contributors.'] },
  { name: 'expect-type', license: 'Apache-2.0', copyright: ['Copyright 2024 Misha Kaletsky'] },
  { name: 'https-browserify', license: 'MIT', copyright: [] },
  { name: 'jest-mock', license: 'MIT', copyright: [] },
  { name: 'os-browserify', license: 'MIT', copyright: ['Copyright (c) 2017 CoderPuppy'] },
  { name: 'path-browserify', license: 'MIT', copyright: ['Copyright 2018 James Halliday'] },
  { name: 'process', license: 'MIT', copyright: ['Copyright (c) 2013 Roman Shtylman <shtylman@gmail.com>'] },
  { name: 'punycode', license: 'MIT', copyright: ['Copyright Mathias Bynens <https://mathiasbynens.be/>'] },
  { name: 'querystring-es3', license: 'MIT', copyright: [] },
  { name: 'stream-browserify', license: 'MIT', copyright: ['Copyright Joyent, Inc. and other Node contributors.'] },
  { name: 'stream-http', license: 'MIT', copyright: ['Copyright (c) 2015 John Hiesey'] },
  { name: 'string_decoder', license: 'MIT', copyright: [] },
  { name: 'timers-browserify', license: 'MIT', copyright: [] },
  { name: 'tty-browserify', license: 'MIT', copyright: ['Copyright(c) 2018 James Halliday'] },
  { name: 'undici-types', license: 'MIT', copyright: ['Copyright (c) Matteo Collina and Undici contributors'] },
  { name: 'url', license: 'MIT', copyright: ['Copyright Joyent, Inc. and other Node contributors.'] },
  { name: 'util', license: 'MIT', copyright: ['Copyright Joyent, Inc. and other Node contributors.'] },
  { name: 'vm-browserify', license: 'MIT', copyright: ['Copyright (c) 2020 James Halliday'] },
];

/** The parts that read data from the network, each with its package URL and its vendor and product in the NVD. */
const IDENTIFIERS: Readonly<Record<string, { purl: string; product?: string }>> = {
  // GitHub's advisories list Bun as an npm package.
  Bun: { purl: 'pkg:npm/bun' },
  // BoringSSL has no numbered releases, so its version is the commit of Bun's fork.
  BoringSSL: { purl: 'pkg:github/oven-sh/boringssl', product: 'google:boringssl' },
  glibc: { purl: 'pkg:generic/glibc', product: 'gnu:glibc' },
};

function identifiersOf(name: string, version: string | undefined): RuntimePart['identifiers'] {
  const known = IDENTIFIERS[name];
  if (known === undefined) return undefined;
  if (version === undefined) throw new Error(`the version of ${name} is unknown, so no scanner could match it`);
  const { purl, product } = known;
  return { purl: `${purl}@${version}`, ...(product && { cpe: `cpe:2.3:a:${product}:${version}:*:*:*:*:*:*:*` }) };
}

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
    copyright: ['Copyright (C) 1991-2015 Free Software Foundation, Inc.'],
  };
  return [
    ...PARTS.map(([name, license, repository, key = '']) => ({
      name,
      version: versions[key],
      identifiers: identifiersOf(name, versions[key]),
      license,
      source: `https://github.com/${repository}`,
      copyright: COPYRIGHT[name] ?? [],
    })),
    ...PACKAGES.map((part) => ({ ...part, version: undefined, source: `https://www.npmjs.com/package/${part.name}` })),
    ...(glibcVersion === undefined ? [] : [{ ...glibc, identifiers: identifiersOf('glibc', glibcVersion) }]),
  ];
}
