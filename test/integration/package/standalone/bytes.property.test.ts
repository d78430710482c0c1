/**
 * Writes keys and values of arbitrary bytes with both builds, and checks that Go's etcdctl and ours read them back
 * unchanged.
 */
import { createHash } from 'node:crypto';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { byDepth, SEED } from '../../../support/depth.ts';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster, type Transport } from '../../../support/servers/etcd-server.ts';
import { Random } from '../../../support/random.ts';
import { run, type RunResult, shellQuote } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile, onNode } from './file.ts';

const ROUNDS = byDepth({ full: 1, soak: 20 });

const KIB = 1024;
/** Linux's limit for one argument, without its terminator. */
const MAX_ARGUMENT_BYTES = 128 * KIB - 1;
/** etcd's request size limit, minus some room for the key. */
const MAX_VALUE_BYTES = 1536 * KIB - 128;
/**
 * Sizes at which boundary bugs are likely: the limits of varints, the encoder's buffer, Buffer's pool, HTTP/2 frames,
 * TLS records, gRPC's buffers, the initial flow-control window and pipes.
 */
const SMALL_LIMITS = [128, KIB, 4 * KIB, 16 * KIB, 32 * KIB, 64 * KIB, 128 * KIB];
/** Larger boundaries: the read buffers of Node and Bun, larger flow-control windows, and the maximum request size. */
const LARGE_LIMITS = [256 * KIB, 512 * KIB, 1024 * KIB, 1536 * KIB];

/** Valid UTF-8 that decoders and YAML treat specially: a byte-order mark, U+FFFD, line ends, controls, quotes. */
const TEXT = [
  '\ufeff',
  '\ufffd',
  '\r\n',
  '\n',
  '\x85',
  '\u2028',
  '\x1b',
  '\t',
  ' ',
  '"',
  "'",
  '\\',
  'é',
  '😀',
  'a',
].map((text) => Buffer.from(text));
/**
 * Invalid UTF-8: a UTF-16 byte order mark, surrogates, an overlong form, a truncated sequence, a code point above
 * U+10FFFF, and Latin-1.
 */
const INVALID = ['fffe', 'eda080', 'edb280', 'c080', 'e282', 'f4908080', 'e4'].map((hex) => Buffer.from(hex, 'hex'));

function randomBytes(random: Random, size: number, isArgument: boolean): Buffer {
  const bytes = Buffer.alloc(size, 'x');
  const pieces = random.pick([TEXT, [...TEXT, ...INVALID], []]);
  const lowest = isArgument ? 1 : 0;
  for (let at = 0; at < size - 3;) {
    if (pieces.length === 0) bytes[at++] = lowest + random.below(256 - lowest);
    else for (const byte of random.pick(pieces)) bytes[at++] = byte;
  }
  return bytes;
}

interface Put {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly isArgument: boolean;
}

function randomPuts(random: Random, prefix: string): Put[] {
  let count = 0;
  const put = (value: Buffer, isArgument: boolean, keySize = 16): Put => ({
    key: Buffer.concat([Buffer.from(`${prefix}${100 + count++}`), randomBytes(random, keySize, true)]),
    value,
    isArgument,
  });
  // Headers take up to 200 bytes of a buffer or window.
  const around = (limit: number, maximum: number): number =>
    Math.max(1, Math.min(maximum, limit + 32 - random.below(232)));
  return [
    ...SMALL_LIMITS.map((limit) => put(randomBytes(random, around(limit, MAX_ARGUMENT_BYTES), true), true)),
    ...[...SMALL_LIMITS, ...LARGE_LIMITS].map((limit) =>
      put(randomBytes(random, around(limit, MAX_VALUE_BYTES), false), false),
    ),
    ...[16 * KIB, 64 * KIB].map((limit) => put(random.pick(INVALID), true, around(limit, Infinity))),
    put(Buffer.from('\ufeffa\r\n'), true),
    put(Buffer.from('\ufeffa\r\n', 'utf16le'), false),
  ];
}

const digest = (bytes: Uint8Array | string): string =>
  `${Buffer.byteLength(bytes)} bytes ${createHash('sha1').update(bytes).digest('hex')}`;

const directory = temporaryFolder('bytes-');

/** Node cannot pass invalid UTF-8 to a child, so bash does. */
const bash = (script: string, argv: readonly string[]): Promise<RunResult> =>
  run({
    argv: ['bash', '--norc', '-c', script, 'bash', ...argv],
    cwd: directory,
    env: { PATH: process.env.PATH },
    timeoutMs: 50_000,
  });

async function output(script: string, argv: readonly string[]): Promise<Buffer> {
  const { exitCode, stdout, stderr } = await bash(script, argv);
  expect([exitCode, stderr.toString()]).toEqual([0, '']);
  return stdout;
}

describeNewestEtcd('bytes on etcd', (release) => {
  describe.each<Transport>(['plain', 'mtls'])('%s', (transport) => {
    let cluster: EtcdCluster;
    let flags: string[];
    beforeAll(async () => {
      builtFile();
      cluster = await startCluster({ release, transport });
      const { credentials: tls, endpoints } = cluster;
      flags = [`--endpoints=${tls ? 'https' : 'http'}://${endpoints[0]}`, '--command-timeout=40s'];
      if (tls) flags.push(`--cacert=${tls.caFile}`, `--cert=${tls.client.cert}`, `--key=${tls.client.key}`);
    });
    afterAll(() => cluster.stop());

    describe.each(['node', 'standalone'])('%s', (build) => {
      const ours = () => [...(build === 'node' ? [process.execPath, onNode('etcdctl')] : [builtFile()]), ...flags];
      const go = () => [release.etcdctl, ...flags];

      it.each(Array.from({ length: ROUNDS }, (_, round) => SEED + round))(
        'etcdctl stores and prints arbitrary bytes unchanged (seed %i)',
        { timeout: 240_000 },
        async (seed) => {
          const prefix = `${build}/${seed}/`;
          const puts = randomPuts(new Random(2 * seed + Number(transport === 'mtls')), prefix);
          for (const { key, value, isArgument } of puts) {
            writeFileSync(join(directory, 'key'), key);
            writeFileSync(join(directory, 'value'), value);
            const put = isArgument
              ? `read -rd '' value <value; "$@" put -- "$key" "$value"`
              : 'cat value | "$@" put "$key"';
            await output(`IFS=; read -rd '' key <key; ${put}`, ours());
          }
          const get = (program: string[], format: string) => output(`"$@" get --prefix ${prefix} ${format}`, program);
          const expected = puts.map(({ key, value }) => [key, value].map(digest));
          type Range = { kvs: { key: string; value: string }[] };
          for (const program of [go(), ours()]) {
            const { kvs }: Range = JSON.parse(String(await get(program, '-w json')));
            expect(
              kvs.map(({ key, value }) => [key, value].map((text) => digest(Buffer.from(text, 'base64')))),
            ).toEqual(expected);
          }
          const { kvs } = load(String(await get(ours(), '-w yaml'))) as Range;
          expect(kvs.map(({ key, value }) => [key, value].map(digest))).toEqual(expected);
          for (const format of ['-w simple', '--hex', '-w protobuf']) {
            expect(digest(await get(ours(), format)), format).toBe(digest(await get(go(), format)));
          }
        },
      );

      if (transport === 'mtls') {
        it('certificates given as pipes also work for commands that open several clients', async () => {
          const { caFile, client } = cluster.credentials!;
          const pipes = `--cacert <(echo comment; cat ${shellQuote(caFile)}) --cert <(cat ${shellQuote(client.cert)}) --key <(cat ${shellQuote(client.key)})`;
          expect(String(await output(`"$@" ${pipes} endpoint health --cluster 2>&1`, ours()))).toContain('is healthy');
        });
        return;
      }

      it('`watch` accepts a key with invalid UTF-8 in ETCDCTL_WATCH_KEY', async () => {
        await output(String.raw`"$@" put $'w\xff' watched`, go());
        const { stdout } = await bash(String.raw`ETCDCTL_WATCH_KEY=$'w\xff' "$@" watch --rev=1 -- false`, ours());
        expect(stdout.toString('latin1')).toContain('PUT\nw\xff\nwatched\n');
      });

      it('a role name with invalid UTF-8 is stored unchanged or not at all', async () => {
        const { exitCode } = await bash(String.raw`"$@" role add ${build}$'\xff'`, ours());
        const roles = (await output('"$@" role list', go())).toString('latin1').split('\n');
        expect(roles.filter((role) => role.startsWith(build))).toEqual(exitCode === 0 ? [`${build}\xff`] : []);
      });

      it.each([String.raw`lock l touch $'new\xff'`, String.raw`snapshot save $'new\xff'`])(
        'etcdctl refuses %s, because the runtime would alter its bytes',
        async (line) => {
          const { exitCode, stderr } = await bash(`"$@" ${line}`, ours());
          expect(exitCode).not.toBe(0);
          expect(String(stderr)).toContain('not valid UTF-8');
          expect(readdirSync(directory).filter((name) => name.startsWith('new'))).toEqual([]);
        },
      );
    });
  });
});
