import { Readable } from 'node:stream';
import { memorySpool } from '../../../../src/base/files/spool.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import {
  applyImport,
  checkImport,
  type ImportOptions,
  planImport,
  readInput,
} from '../../../../src/operations/export-import/index.ts';
import { bytes, type KeyStore } from '../../../support/fakes/key-store.ts';

/** Imports a file, which arrives in several chunks. Returns the numbers of added, replaced, equal and skipped keys. */
export async function importInto(
  store: KeyStore,
  file: string | Uint8Array,
  options: Partial<ImportOptions> = {},
  dependencies = store.reading(),
): Promise<number[]> {
  const content = Buffer.from(file);
  const chunks = [0, 1, 20, 4999].map((start, at, starts) => content.subarray(start, starts[at + 1]));
  const all = { ...dependencies, spool: memorySpool(), inspector: createInspector(defaultSettings.client) };
  const plan = await planImport(
    all,
    readInput(Readable.from(chunks), { maxRequestBytes: 0, onWarning: dependencies.onWarning }),
    {
      fromPrefix: bytes(''),
      toPrefix: bytes(''),
      ifExists: 'fail',
      resume: false,
      prune: [],
      expiredLeases: 'fail',
      includeLocks: false,
      ...options,
    },
  );
  await checkImport(all, plan);
  const { stop } = await applyImport(all, plan);
  if (stop !== undefined) throw stop.error;
  if (plan.incompleteness !== undefined) throw plan.incompleteness;
  return Object.values(plan.report);
}

/** Reads a file as import does, and returns its keys and values as text, in their order. */
export async function pairsOf(
  file: string | Uint8Array,
  options: Partial<Parameters<typeof readInput>[1]> = {},
): Promise<[key: string, value: string][]> {
  const pairs: [string, string][] = [];
  for await (const batch of readInput(Readable.from([Buffer.from(file)]), { maxRequestBytes: 0, ...options })) {
    for (const { key, value } of batch) pairs.push([Buffer.from(key).toString(), Buffer.from(value).toString()]);
  }
  return pairs;
}
