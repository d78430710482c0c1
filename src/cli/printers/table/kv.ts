import { isUtf8 } from 'node:buffer';
import { formatSize, printable } from '../../../base/index.ts';
import type {
  DeleteRangeResponse,
  KeyValue,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  TxnResponse,
} from '../../../protocol/wire/index.ts';
import type { PrintedUpdate, Printer, RemainingTtls } from '../printer.ts';
import { keyText, valueText } from '../keys-and-values.ts';
import { eventTypeName, hex16 } from '../text.ts';
import type { Cell } from './draw.ts';
import { rowsOf, type Show } from './show.ts';

/** Formats the value of a key for a cell. */
export type ValueText = (kv: KeyValue) => string;

interface How {
  readonly isHex: boolean;
  readonly valueOf: ValueText;
  readonly ttls?: RemainingTtls | undefined;
}

const details = ['CREATE REVISION', 'MOD REVISION', 'VERSION', 'LEASE'];
const texts = ['KEY', 'VALUE', 'PREVIOUS VALUE'];

/** The escapes of a longer binary value would fill the screen, and nobody can read them. */
const MAX_ESCAPED_BYTES = 64;

const isBinary = (value: Uint8Array): boolean => value.includes(0) || !isUtf8(value);

/** @param isScreen whether the output is a terminal with a size */
export function kvTables(
  show: Show,
  isHex: boolean,
  isScreen: boolean,
): Pick<Printer, 'get' | 'put' | 'del' | 'txn' | 'watch'> {
  const valueOf: ValueText = ({ value }) =>
    isScreen && !isHex && value.length > MAX_ESCAPED_BYTES && isBinary(value)
      ? `(binary, ${formatSize(value.length)})`
      : valueText(value, isHex);
  const how: How = { isHex, valueOf };
  const showPut = ({ header, prev_kv: before }: PutResponse): void => {
    show({ head: ['RESULT', 'REVISION'], rows: [['OK', revisionOf(header)]] });
    if (before !== undefined) showKeys(show, [before], how, 'PREVIOUS VALUE');
  };
  const showDelete = ({ header, deleted, prev_kvs: before }: DeleteRangeResponse): void => {
    show({ head: ['DELETED', 'REVISION'], rows: [[String(deleted), revisionOf(header)]] });
    if (before.length > 0) showKeys(show, before, how, 'PREVIOUS VALUE');
  };
  const showTxn = ({ header, succeeded, responses }: TxnResponse): void => {
    show({ head: ['RESULT', 'REVISION'], rows: [[succeeded ? 'SUCCESS' : 'FAILURE', revisionOf(header)]] });
    for (const op of responses) {
      if (op.response_range !== undefined) showRange(show, op.response_range, how, 'VALUE');
      else if (op.response_put !== undefined) showPut(op.response_put);
      else if (op.response_delete_range !== undefined) showDelete(op.response_delete_range);
      else if (op.response_txn !== undefined) showTxn(op.response_txn);
    }
  };
  return {
    get: (response, options) =>
      options?.countOnly === true
        ? show({ head: ['COUNT', 'REVISION'], rows: [[String(response.count), revisionOf(response.header)]] })
        : showRange(show, response, { ...how, ttls: options?.ttls }, options?.keysOnly === true ? undefined : 'VALUE'),
    put: showPut,
    del: showDelete,
    txn: showTxn,
    watch: (update) => showUpdate(show, update, how),
  };
}

const revisionOf = (header: ResponseHeader | undefined): string => String(header?.revision ?? 0n);

export const showRange = (show: Show, { kvs }: RangeResponse, how: How, valueTitle?: string): void =>
  showKeys(show, kvs, how, valueTitle);

/** @param valueTitle undefined for keys without values */
function showKeys(show: Show, kvs: readonly KeyValue[], how: How, valueTitle: string | undefined): void {
  const { ttls } = how;
  const withoutValue = <Text>(cells: Text[]): Text[] => (valueTitle === undefined ? cells.toSpliced(1, 1) : cells);
  const listing = {
    head: withoutValue(['KEY', valueTitle ?? '', ...details, ...(ttls ? ['TTL'] : [])]),
    rows: rowsOf(kvs, (kv) => withoutValue([...kvCells(kv, how), ...(ttls ? [ttlText(ttls.get(kv.lease))] : [])])),
    texts,
  };
  show({ ...listing, narrow: listing });
}

export const ttlText = (seconds: bigint | undefined): string =>
  seconds === undefined ? '' : seconds < 0n ? 'expired' : `${seconds}s`;

const kvCells = (kv: KeyValue, { isHex, valueOf }: How): Cell[] => [
  keyText(kv.key, isHex),
  () => valueOf(kv),
  kv.create_revision,
  kv.mod_revision,
  kv.version,
  kv.lease === 0n ? '' : hex16(kv.lease),
];

/** A progress notification has a revision but no events. */
export function showUpdate(show: Show, { events, header, isProgressNotify }: PrintedUpdate, how: How): void {
  if (isProgressNotify) show({ head: ['PROGRESS REVISION'], rows: [[revisionOf(header)]] });
  if (events.length === 0) return;
  let hasPrevious = false;
  let hasManager = false;
  for (const { prev_kv: before, manager } of events) {
    hasPrevious ||= before !== undefined;
    hasManager ||= manager !== undefined;
  }
  show({
    head: [
      'EVENT',
      'KEY',
      'VALUE',
      ...details,
      ...(hasPrevious ? ['PREVIOUS VALUE'] : []),
      ...(hasManager ? ['MANAGER'] : []),
    ],
    rows: rowsOf(events, ({ type, kv, prev_kv: before, manager = '' }) => [
      eventTypeName(type),
      ...(kv === undefined ? ['', '', '', '', '', ''] : kvCells(kv, how)),
      ...(hasPrevious ? [before === undefined ? '' : how.valueOf(before)] : []),
      ...(hasManager ? [printable(manager)] : []),
    ]),
    texts,
  });
}
