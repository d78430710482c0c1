import { existsSync, readdirSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type JsonObject, type JsonValue, parseJson } from '../../../../src/base/text/parse-json.ts';
import { formatJson } from '../../../../src/base/go/json.ts';
import { type DecodedValue, decoderFor } from '../../../../src/ecosystem/kubernetes/index.ts';
import { skipped } from '../../../support/skipped.ts';

/** The objects of k8s.io/api's testdata, which are not part of this project: see docs/internals/test-suites.md. */
const theirs = process.env['KUBERNETES_TESTDATA'];

async function decode(value: Uint8Array): Promise<DecodedValue> {
  const entry = { key: Buffer.from('/registry/x'), value };
  return (await decoderFor([entry]))(entry);
}

/** Returns JSON with sorted keys and without null fields, which our decoder omits. */
function canonical(value: JsonValue): string {
  const sorted = (part: JsonValue): JsonValue => {
    if (Array.isArray(part)) return part.map(sorted);
    if (typeof part !== 'object' || part === null) return part;
    const members = Object.entries(part).filter(([, member]) => member !== null);
    return Object.fromEntries(
      members.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, member]) => [name, sorted(member)]),
    );
  };
  return formatJson(sorted(value));
}

const objectOf = (value: JsonValue | undefined): JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? value : {};

const textOf = (value: JsonValue | undefined): string => (typeof value === 'string' ? value : '');

/** One object of each kind, with every field set. tools/generate/kubernetes/make-objects.go generates them. */
const objects = readFileSync(new URL('testdata/objects.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => {
    const { value, json } = objectOf(parseJson(line));
    const object = objectOf(json);
    return {
      kind: `${textOf(object['apiVersion'])} ${textOf(object['kind'])}`,
      value: Buffer.from(textOf(value), 'base64'),
      object,
    };
  });

describe('an object as the API server stores it', () => {
  it.each(objects)('a stored $kind decodes to the same JSON that Kubernetes produces', async ({ value, object }) => {
    const decoded = await decode(value);
    expect(decoded).toMatchObject({ type: 'kubernetes' });
    expect(decoded).not.toHaveProperty('unknownFields.0');
    expect(canonical(decoded.type === 'kubernetes' ? decoded.value : null)).toBe(canonical(object));
  });
});

if (theirs === undefined || !existsSync(theirs)) {
  const reason =
    theirs === undefined
      ? 'KUBERNETES_TESTDATA does not name a folder with them'
      : `KUBERNETES_TESTDATA=${theirs} does not exist`;
  console.warn(`*** SKIPPED: the objects of k8s.io/api were not read: ${reason} ***`);
  skipped('the objects of k8s.io/api have the JSON that Kubernetes gives them', reason);
} else {
  const files = readdirSync(theirs).filter((file) => file.endsWith('.pb') && !file.includes('after_roundtrip'));
  describe('the objects of k8s.io/api', () => {
    it.each(files)(
      'the k8s.io/api fixture %s either decodes to the expected JSON or is reported as incompletely decoded',
      async (file) => {
        const object = parseJson(readFileSync(`${theirs}/${file.replace(/pb$/, 'json')}`, 'utf8'));
        const decoded = await decode(readFileSync(`${theirs}/${file}`));
        if (decoded.type !== 'kubernetes') throw new Error(`decoded as ${decoded.type}`);
        const isWhole = decoded.undecoded === undefined && decoded.unknownFields?.length === 0;
        expect(canonical(decoded.value) === canonical(object)).toBe(isWhole);
      },
    );
  });
}

describe('what cannot be read whole', () => {
  const configMap = objects.find(({ kind }) => kind === 'v1 ConfigMap')?.value ?? Buffer.alloc(0);

  it('decoding a Kubernetes object with random damage never throws', async () => {
    const { value } = objects.find(({ kind }) => kind === 'v1 Pod') ?? { value: Buffer.alloc(0) };
    const damage = fc.record({ at: fc.nat(value.length - 1), bytes: fc.uint8Array({ minLength: 1, maxLength: 4 }) });
    const damaged = damage.map(({ at, bytes }) => {
      const copy = Buffer.from(value);
      copy.set(bytes.subarray(0, copy.length - at), at);
      return copy;
    });
    const random = fc.uint8Array({ maxLength: 200 });
    const prefixed = fc
      .tuple(fc.constantFrom('k8s\0', 'k8s\0\x0a\x09\x0a\x02v1\x12\x03Pod\x12', '\xd9\xd9\xf7'), random)
      .map(([prefix, bytes]) => Buffer.concat([Buffer.from(prefix, 'latin1'), bytes]));
    const property = fc.property(fc.oneof(damaged, prefixed), async (bytes) => {
      expect(['kubernetes', 'json', 'damaged', 'text', 'base64']).toContain((await decode(bytes)).type);
    });
    await fc.assert(property, { seed: 15, numRuns: 1000 });
  });

  it('a Kubernetes object with a trailing newline or CRLF conversion is reported as damaged', async () => {
    for (const { value } of objects.slice(0, -1)) {
      expect(await decode(Buffer.concat([value, Buffer.from('\n')]))).toMatchObject({ type: 'damaged' });
      const lines = Buffer.from(value.toString('latin1').replaceAll('\n', '\r\n'), 'latin1');
      expect(await decode(lines)).toMatchObject({ type: 'damaged' });
    }
  });

  it('a Kubernetes field that the decoder does not know is reported', async () => {
    const object = Buffer.concat([message(1, message(1, text('x'))), message(9, text('new')), message(9, text('er'))]);
    expect(await decode(envelope('v1', 'ConfigMap', object))).toMatchObject({
      value: { metadata: { name: 'x' } },
      unknownFields: ['9'],
    });
    const nested = message(1, Buffer.concat([message(1, text('x')), message(99, text('new'))]));
    expect(await decode(envelope('v1', 'ConfigMap', nested))).toMatchObject({ unknownFields: ['metadata.99'] });
  });

  it('the retired field clusterName is decoded, and is absent without a notice if it is empty', async () => {
    const withCluster = (name: string) => decode(envelope('v1', 'ConfigMap', message(1, message(15, text(name)))));
    expect(await withCluster('a')).toMatchObject({ value: { metadata: { clusterName: 'a' } }, notice: undefined });
    expect(await withCluster('')).toEqual({
      type: 'kubernetes',
      value: { apiVersion: 'v1', kind: 'ConfigMap', metadata: {} },
      unknownFields: [],
    });
  });

  it('an unknown Kubernetes kind decodes to its metadata, with the rest left as protobuf', async () => {
    const object = Buffer.concat([message(1, message(1, text('x'))), message(2, text('spec'))]);
    expect(await decode(envelope('example.com/v1', 'Gadget', object))).toMatchObject({
      value: { apiVersion: 'example.com/v1', kind: 'Gadget', metadata: { name: 'x' } },
      undecoded: object,
    });
    expect(await decode(envelope('example.com/v1', 'Gadget', text('odd')))).toMatchObject({
      value: { apiVersion: 'example.com/v1', kind: 'Gadget' },
    });
  });

  it('a truncated Kubernetes object is reported as damaged, with the reason', async () => {
    expect(await decode(configMap.subarray(0, -1))).toEqual({
      type: 'damaged',
      value: configMap.subarray(0, -1),
      reason: 'unexpected end',
    });
  });
});

const text = (value: string): Buffer => Buffer.from(value);

/** Encodes a length-delimited protobuf field. */
const message = (number: number, content: Buffer): Buffer => {
  const tag = number * 8 + 2;
  const head = tag < 128 ? [tag] : [(tag % 128) + 128, Math.floor(tag / 128)];
  return Buffer.concat([Buffer.from([...head, content.length]), content]);
};

const envelope = (apiVersion: string, kind: string, object: Buffer): Buffer =>
  Buffer.concat([
    Buffer.from('k8s\0'),
    message(1, Buffer.concat([message(1, text(apiVersion)), message(2, text(kind))])),
    message(2, object),
  ]);
