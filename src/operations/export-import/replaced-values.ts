/** Keeps the values that an import replaces or deletes, so that nobody has to read them from the cluster again. */
import { assert } from '../../base/index.ts';
import type { Spool } from '../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../base/files/spooled-list.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { isApiServerObject } from '../guarded-writer/index.ts';

export interface Replacing {
  /** Returns the value that the key had when it was compared. It is set only if that value was kept. */
  readonly readCurrent?: (() => Uint8Array) | undefined;
}

export type KeepValue = (stored: Pick<KeyValue, 'key' | 'value'>) => Replacing['readCurrent'];

const valuePacking: Packing<Uint8Array> = {
  pack: (value) => ({ bytes: [value], numbers: [] }),
  unpack: (fields) => fields.bytes(),
};

/** @param keepsAll otherwise, only Kubernetes objects are kept, which the guards need */
export function valueKeeper(spool: Spool, keepsAll: boolean): KeepValue {
  const kept = new SpooledList(valuePacking, spool);
  const readerOf = (index: number) => (): Uint8Array => {
    const value = kept.items().at(index);
    assert(value !== undefined, 'the value was kept');
    return value;
  };
  return ({ key, value }) => {
    if (!keepsAll && !isApiServerObject(key, value)) return undefined;
    kept.push(value);
    return readerOf(kept.length - 1);
  };
}
