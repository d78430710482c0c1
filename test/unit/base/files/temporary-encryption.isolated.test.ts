/** A process that has decrypted data keeps encrypting its temporary files, so each test loads the modules anew. */
import { createCipheriv, createSecretKey } from 'node:crypto';
import { beforeEach, expect, it, vi } from 'vitest';
import { newKey } from '../../../support/age.ts';
import { useScratch } from '../../../support/offline/scratch.ts';
import { Random } from '../../../support/random.ts';

const scratch = useScratch();
const SECRET = Buffer.from('hunter2 '.repeat(20));
beforeEach(() => void vi.resetModules());

async function newFile() {
  const { MadeUpMachine } = await import('../../../support/fakes/temporary-space.ts');
  const machine = new MadeUpMachine();
  const file = machine.space.create()!;
  function onDisk(): Buffer {
    const bytes = Buffer.alloc(file.size);
    [...machine.open][0]!.readAt(bytes, 0);
    return bytes;
  }
  return { file, onDisk };
}

async function useKeyOfBackups(): Promise<void> {
  const { KeyFile } = await import('../../../../src/offline/snapshot/source/packed/age.ts');
  await new KeyFile(scratch.put('key', (await newKey()).text)).check();
}

async function decryptSecret(): Promise<void> {
  const { decryptValue } = await import('../../../../src/ecosystem/kubernetes/encryption/decrypt.ts');
  const [key, iv] = [Buffer.alloc(32, 1), Buffer.alloc(16, 2)];
  const cipher = createCipheriv('aes-256-cbc', key, iv);
  const stored = Buffer.concat([Buffer.from('k8s:enc:aescbc:v1:k:'), iv, cipher.update(SECRET), cipher.final()]);
  const keys = [{ provider: 'aescbc', name: 'k', secret: createSecretKey(key) } as const];
  expect(decryptValue(Buffer.from('/registry/secrets/a/b'), stored, { keys })).toEqual({ value: SECRET });
}

it('a temporary file is plain while nothing was decrypted', async () => {
  const { file, onDisk } = await newFile();
  file.append(SECRET);
  expect(onDisk()).toEqual(SECRET);
});

it.each([useKeyOfBackups, decryptSecret])(
  'after $name, each temporary file is encrypted with its own key',
  async (decrypt) => {
    const [early] = [await newFile(), await decrypt()];
    const late = await newFile();
    early.file.append(SECRET);
    await late.file.appendAsync(SECRET);
    for (const { onDisk } of [early, late]) expect(onDisk().includes('hunter2')).toBe(false);
    expect(early.onDisk()).not.toEqual(late.onDisk());
  },
);

it('any part of a file reads back, also across the position at which the encryption has begun', async () => {
  const random = new Random(1);
  const bytes = Buffer.from(Array.from({ length: 300 }, () => random.below(256)));
  const { file } = await newFile();
  file.append(bytes.subarray(0, 37));
  await decryptSecret();
  for (let at = 37; at < bytes.length; at += 23) file.append(bytes.subarray(at, at + 23));
  for (let round = 0; round < 500; round++) {
    const start = random.below(bytes.length);
    const part = Buffer.alloc(random.below(bytes.length - start + 1));
    file.read(part, start);
    expect(part).toEqual(bytes.subarray(start, start + part.length));
  }
});
