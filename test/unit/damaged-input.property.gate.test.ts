/** Damages the inputs of three readers. Each run must end in a result or a named error, and allocate in proportion. */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatJson } from '../../src/base/go/json.ts';
import { FileError, InputLimitError, TextError } from '../../src/base/index.ts';
import { OperationError } from '../../src/base/operation-error.ts';
import { entryOf } from '../../src/cli/printers/decoded/entry.ts';
import { decodedText } from '../../src/cli/printers/decoded/text.ts';
import { decoderForAny, fieldManagerCall, loadTarget, manifestOf } from '../../src/ecosystem/kubernetes/index.ts';
import { readDefinition } from '../../src/host/machine/supervisors/registry.ts';
import { examine } from '../../src/operations/doctor/engine.ts';
import { allocatedBy } from '../support/allocation.ts';
import { byDepth } from '../support/depth.ts';
import { recordedLog } from '../support/etcd-logs/recorded.ts';
import { NodeRoot } from '../support/host/node-root.ts';
import { goodStart, read, zap } from './host/etcd-log/read.ts';
import { factsOf } from './operations/doctor/facts.ts';

const numRuns = byDepth({ gate: 300, full: 1000, soak: 30_000 });
/** Covers the code that the first run loads and compiles. */
const FIXED_BYTES = 64 * 2 ** 20;
const BYTES_PER_BYTE = 2000;

/** The places where a value of JSON or of a setting stands, so that odd values reach the code behind the parser. */
const VALUE = /(?<=":)(?:"[^"]*"|[\d.]+)|(?<==)[^\n]+/g;

/** Texts have one character for each byte. An edit changes a byte, cuts, repeats a part, or puts in an odd text. */
function damaged(samples: readonly string[], odd: readonly string[], repeats = [450, 4000]): fc.Arbitrary<Buffer> {
  const edit = fc.record({
    kind: fc.constantFrom('byte', 'cut', 'repeat', 'insert', 'value', 'value'),
    place: fc.noBias(fc.nat(100_000)),
    size: fc.integer({ min: 1, max: 20 }),
    times: fc.constantFrom(1, 1, 1, ...repeats),
    byte: fc.nat(255),
    word: fc.constantFrom(...odd),
  });
  return fc
    .tuple(fc.constantFrom(...samples), fc.array(edit, { minLength: 1, maxLength: 3 }))
    .map(([sample, edits]) => {
      let text = sample;
      for (const { kind, place, size, times, byte, word } of edits) {
        const values = kind === 'value' ? [...text.matchAll(VALUE)] : [];
        const value = values[place % values.length];
        const at = value?.index ?? place % (text.length + 1);
        const [added, removed] = {
          byte: [String.fromCharCode(byte), 1] as const,
          cut: ['', size] as const,
          repeat: [text.slice(at, at + size).repeat(times), 0] as const,
          insert: [word.repeat(word.length > 100 ? 1 : times), 0] as const,
          value: [word, value?.[0].length ?? 0] as const,
        }[kind];
        text = text.slice(0, at) + added + text.slice(at + removed);
      }
      return Buffer.from(text, 'latin1');
    });
}

async function check(
  inputs: fc.Arbitrary<Buffer>,
  work: (input: Buffer) => unknown,
  extraBytes: (input: Buffer) => number = () => 0,
): Promise<void> {
  const property = fc.property(inputs, async (input) => {
    expect(await allocatedBy(() => work(input))).toBeLessThan(
      FIXED_BYTES + BYTES_PER_BYTE * input.length + extraBytes(input),
    );
  });
  await fc.assert(property, { numRuns, endOnFailure: true });
}

const ODD_JSON = ['1e999', '-1e300', '{"toString":0}', '[{"toString":0}]', 'null', '"constructor"', '[', '\\n', '"'];

it('a damaged Kubernetes object is printed as text, as JSON and as a manifest, or has a reason', async () => {
  const lines = readFileSync(new URL('ecosystem/kubernetes/testdata/objects.jsonl', import.meta.url), 'utf8');
  const protobuf = [...lines.matchAll(/"value": ?"(azhz[^"]*)"/g)].map(([, base64 = '']) => atob(base64));
  expect(protobuf.length).toBeGreaterThan(10);
  const json = [
    '{"apiVersion":"batch/v1","kind":"Job","metadata":{"name":"j"},"spec":{"parallelism":2,"a":"b"}}',
    '{"apiVersion":"v1","kind":"Service","metadata":{"name":"s"},"spec":{"ports":[{"port":80,"nodePort":30080}]}}',
  ];
  const cbor = ['\xd9\xd9\xf7\xa2\x41a\x82\x01\xf9\x3c\x00\x41b\x81\x41c', '\xd9\xd9\xf7\x81\x01'];
  const inputs = fc.oneof(
    damaged(protobuf, ['\xff', '\xf8\x07\0', '\n\0']),
    damaged(json, [...ODD_JSON, `${'['.repeat(450)}${'1,'.repeat(3000)}1${']'.repeat(450)}`]),
    damaged(cbor, ['\x81', '\xf9\x7e\0', '\xfa\x7f\x80\0\0', `${'\x99\x7f\xff'.repeat(450)}${'\0'.repeat(0x8000)}`]),
  );
  const [decode, target] = [await decoderForAny(), await loadTarget(16)];
  const types = new Set<string>();
  await check(inputs, (value) => {
    const kv = { key: Buffer.from('k'), value, create_revision: 1n, mod_revision: 1n, version: 1n, lease: 0n };
    const decoded = decode(kv);
    types.add(decoded.type);
    expect(decodedText(decoded)).toMatch(/\n$/);
    expect(JSON.parse(formatJson(entryOf(kv, decode)))).toMatchObject({ value_type: decoded.type });
    // The decoder catches every error, so only the reason shows whether the engine threw it.
    if (decoded.type === 'damaged') expect(decoded.reason).not.toMatch(/call stack|Invalid|Cannot|out of range/);
    if (decoded.type !== 'kubernetes') return;
    const { object } = manifestOf(decoded.value, { target });
    if (object !== undefined) fieldManagerCall(decoded.value, object);
  });
  expect([...types].sort()).toEqual(['base64', 'damaged', 'json', 'kubernetes', 'text']);
});

it('doctor reports on a damaged log', async () => {
  const journal = { MESSAGE: 'panic: no', __REALTIME_TIMESTAMP: '1700000000000000', PRIORITY: '3', _COMM: 'etcd' };
  const samples = [
    goodStart() + zap(1, 'warn', 'slow fdatasync', { took: '2s' }) + zap(2, 'fatal', 'failed', { error: 'no space' }),
    zap(1, 'fatal', 'failed'),
    `${JSON.stringify(journal)}\n`,
    recordedLog('3.3', 'port-in-use'),
    recordedLog('3.5', 'port-in-use'),
  ];
  const known = { name: undefined, isGiven: true, isRunning: undefined, logCommand: undefined, supervisor: undefined };
  await check(damaged(samples, [...ODD_JSON, '9'.repeat(30), 'a', '\n', '\0']), async (input) => {
    const log = await read(input);
    const records = async () => [{ ...known, log, sources: ['etcd.log'], unread: [] }];
    const report = await examine(factsOf([], { records }), ['log']);
    // doctor turns the error of a check into a finding.
    expect(JSON.stringify(report)).not.toMatch(/Invalid time|Cannot convert|call stack/);
  });
});

it('a damaged unit is read, or refused with an error that names its file or a limit', async () => {
  const root = new NodeRoot({ '/etc/etcd/a.conf': 'ETCD_NAME=a\nARGS="--debug"\n' });
  const plain =
    '[Service]\nEnvironmentFile=-/etc/etcd/[a-z]*.conf\nEnvironment=A=%n "B=c d"\nExecStart=/usr/bin/etcd $ARGS --data-dir=/d\n';
  const withScript = '[Service]\nUser=etcd\nExecStart=/bin/sh -c "A=1; exec etcd --name=$$A"\n';
  const odd = ['/etc/[a-Z]*', '/etc/etcd/[9-0]', '*a', '\0', '/a', '\nA=1', '"', '\\', '%H', ' $A', '$${a:-', '('];
  const outcomes = new Set<string>();
  const readUnit = (input: Buffer): void => {
    try {
      outcomes.add(readDefinition(root.put('/etc/etcd.service', input), root.path).kind);
    } catch (error) {
      outcomes.add('refused');
      if (error instanceof OperationError) return expect(error.message).toContain('more than 64 KiB');
      if (![TextError, FileError, InputLimitError].some((type) => error instanceof type)) throw error;
      expect(String(error)).toContain(root.path);
    }
  };
  // Each folder of a path is looked up by its whole path. The longest path of Linux has 2,048 folders.
  const forFolders = (input: Buffer): number => 150_000 * Math.min(input.toString().split('/').length, 2048);
  // The work for one word of a script grows faster than the word. Only the limit of 64 KiB bounds that work.
  const inputs = fc.oneof(damaged([plain], odd), damaged([withScript], odd, [50]));
  await check(inputs, readUnit, forFolders);
  expect([...outcomes]).toEqual(expect.arrayContaining(['unit', 'refused']));
});
