import { Readable } from 'node:stream';
import { memorySpool } from '../../../../src/base/spool.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { yamlValues } from '../../../../src/embed/data/yaml-values.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import {
  applyImport,
  checkImport,
  type ImportOptions,
  planImport,
  readInput,
} from '../../../../src/operations/transfer/index.ts';
import { bytes, type KeyStore } from '../../../support/key-store.ts';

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
  const parseMapping = async (text: string) => yamlValues(text);
  const plan = await planImport(all, readInput(Readable.from(chunks), { maxRequestBytes: 0, parseMapping }), {
    fromPrefix: bytes(''),
    toPrefix: bytes(''),
    ifExists: 'fail',
    resume: false,
    expiredLeases: 'fail',
    includeLocks: false,
    ...options,
  });
  await checkImport(all, plan);
  await applyImport(all, plan);
  if (plan.incompleteness !== undefined) throw plan.incompleteness;
  return Object.values(plan.report);
}
