import { DAY_MS } from '../../../base/time/units.ts';
import { parseJson, type JsonValue } from '../../../base/text/parse-json.ts';
import { TextError } from '../../../base/index.ts';

/** How a log file is rotated: the fields of --log-rotation-config-json. */
export interface Rotation {
  /** The file is rotated before it exceeds this size. */
  readonly maxBytes: number;
  /** Rotated files older than this are removed; 0 means never. */
  readonly maxAgeMs: number;
  /** The number of rotated files to keep; 0 means all. */
  readonly maxBackups: number;
  /** Use local time instead of UTC in the names of rotated files. */
  readonly isLocalTime: boolean;
  readonly isCompressed: boolean;
}

const MEGABYTE = 1024 * 1024;
const DEFAULT_MEGABYTES = 100;

/**
 * Parses `{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}`. Sizes are in
 * megabytes, ages in days.
 * @throws TextError with etcd's message
 */
export function parseRotation(text: string): Rotation {
  const fields = readObject(text);
  return {
    maxBytes: (count(fields, 'maxsize') || DEFAULT_MEGABYTES) * MEGABYTE,
    maxAgeMs: count(fields, 'maxage') * DAY_MS,
    maxBackups: count(fields, 'maxbackups'),
    isLocalTime: truth(fields, 'localtime'),
    isCompressed: truth(fields, 'compress'),
  };
}

type Fields = Readonly<Record<string, JsonValue | undefined>>;

function readObject(text: string): Fields {
  let value: JsonValue;
  try {
    value = parseJson(text);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new TextError(`improperly formatted log rotation config: ${error.message}`);
  }
  if (value === null || typeof value !== 'object' || Array.isArray(value)) {
    throw new TextError('invalid log rotation config: it is not an object');
  }
  return value;
}

function count(fields: Fields, name: string): number {
  const value = fields[name] ?? 0n;
  if (typeof value === 'bigint' && value >= 0n && value <= 1_000_000_000n) return Number(value);
  throw new TextError(`invalid log rotation config: "${name}" has to be a whole number`);
}

function truth(fields: Fields, name: string): boolean {
  const value = fields[name] ?? false;
  if (typeof value === 'boolean') return value;
  throw new TextError(`invalid log rotation config: "${name}" has to be true or false`);
}
