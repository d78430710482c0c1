import { utf8DecodeStrict } from '../../../base/index.ts';
import type { Usage, UsageRow } from '../../../operations/usage/index.ts';
import { type Field, type Shape, Struct } from './struct.ts';

/**
 * One list, without the total, so that its numbers can be summed up. A name that is not UTF-8 is base64 in a field with
 * the suffix 64.
 */
export const usageShape = ({ of, rows }: Usage): Shape =>
  rows.map((row) => new Struct([nameField(of, row), ...measures(row)]));

function nameField(of: Usage['of'], { name }: UsageRow): Field {
  if (name === undefined) return [of, null];
  const text = utf8DecodeStrict(name);
  return text === undefined ? [`${of}64`, Buffer.from(name).toString('base64')] : [of, text];
}

function measures({ keys, bytes, historyBytes, version }: UsageRow): Field[] {
  return [
    ...taken('keys', keys),
    ...taken('bytes', bytes),
    ...taken('history_bytes', historyBytes),
    ...taken('version', version),
  ];
}

const taken = (name: string, value: number | bigint | undefined): Field[] =>
  value === undefined ? [] : [[name, value]];
