import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { array, assert, property, uint8Array } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hasDigest, TrailingDigest } from '../../../../src/offline/snapshot/source/digest.ts';
import { matchesInThread } from '../../../../src/offline/snapshot/verify/digest-thread.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

describe('a trailing digest', () => {
  it('TrailingDigest separates the last 32 bytes and hashes all earlier bytes, however the input is chunked', async () => {
    await assert(
      property(array(uint8Array({ maxLength: 100 })), (chunks) => {
        const digest = new TrailingDigest();
        for (const chunk of chunks) digest.update(chunk);
        const all = Buffer.concat(chunks);
        const body = all.subarray(0, Math.max(0, all.length - 32));
        const { expected, actual } = digest.finish();
        expect(digest.size).toBe(all.length);
        expect(Buffer.from(expected).toString('hex')).toBe(all.subarray(body.length).toString('hex'));
        expect(Buffer.from(actual).toString('hex')).toBe(createHash('sha256').update(body).digest('hex'));
      }),
    );
  });

  it('TrailingDigest copies the bytes that it holds back, so a chunk can be reused', () => {
    const digest = new TrailingDigest();
    const chunk = Buffer.alloc(40, 1);
    digest.update(chunk);
    chunk.fill(2);
    expect(Buffer.from(digest.finish().expected).toString('hex')).toBe('01'.repeat(32));
  });

  it.each([
    [32, true],
    [4096 + 32, true],
    [0, false],
    [4096, false],
    [4096 + 31, false],
  ])('a file of %d bytes has a digest: %s', (size, expected) => {
    expect(hasDigest(size)).toBe(expected);
  });
});

it('a thread tells whether a file ends with its digest, and gives no match for a file that it cannot read', async () => {
  const path = join(temporaryFolder('digest-'), 'snap.db');
  const content = Buffer.alloc(600_000, 'pages');
  const matches = () => matchesInThread(path, content.length, new AbortController().signal);
  expect(await matches()).toBe(false);
  const snapshot = Buffer.concat([content, createHash('sha256').update(content).digest()]);
  writeFileSync(path, snapshot);
  expect(await matches()).toBe(true);
  writeFileSync(path, snapshot.fill(0, 599_999, 600_000));
  expect(await matches()).toBe(false);
});
