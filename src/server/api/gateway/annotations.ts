import { Deadline, TextError } from '../../../base/index.ts';
import { type CallOptions, isReservedName } from '../../../protocol/grpc/index.ts';

/** The headers of a request in the order received, with lower-case names. */
export type HeaderList = readonly (readonly [name: string, value: string])[];

const METADATA_PREFIX = 'grpc-metadata-';

/** Standard HTTP headers. Services see them with the prefix `grpcgateway-`. */
const PERMANENT = new Set(
  `accept accept-charset accept-language accept-ranges authorization cache-control content-type cookie date expect from
  host if-match if-modified-since if-none-match if-schedule-tag-match if-unmodified-since max-forwards origin pragma
  referer user-agent via warning`.split(/\s+/),
);

/**
 * Converts HTTP headers to call options, as grpc-gateway does: `Grpc-Metadata-NAME` and `Authorization` become
 * metadata, `Grpc-Timeout` becomes the deadline. If a name occurs twice, the first value is used, as in etcd's
 * services.
 * @throws TextError if a value cannot be parsed
 */
export function annotationsOf(headers: HeaderList): Pick<CallOptions, 'metadata' | 'deadline'> {
  const metadata: Record<string, string | Uint8Array> = {};
  let deadline = Deadline.never;
  for (const [header, value] of headers) {
    if (header === 'grpc-timeout') deadline = deadlineOf(value);
    const name = metadataName(header);
    if (name === undefined || Object.hasOwn(metadata, name)) continue;
    if (name.endsWith('-bin')) metadata[name] = bytesOf(header, value);
    else if (/^[ -~]*$/.test(value)) metadata[name] = value;
  }
  return { metadata, deadline };
}

/** Returns the metadata name for a header, or undefined if the header is not forwarded. */
function metadataName(header: string): string | undefined {
  if (header === 'authorization') return header;
  if (PERMANENT.has(header)) return `grpcgateway-${header}`;
  if (!header.startsWith(METADATA_PREFIX)) return undefined;
  const name = header.slice(METADATA_PREFIX.length);
  return /^[\w.-]*$/.test(name) && !isReservedName(name) ? name : undefined;
}

const MS_PER_UNIT: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };

function deadlineOf(text: string): Deadline {
  if (text === '') return Deadline.never;
  const [, count, unit = ''] = /^([+-]?\d{1,19})([HMSmun])$/.exec(text) ?? [];
  if (count === undefined) throw new TextError(`invalid grpc-timeout: ${text}`);
  const timeoutMs = Number(count) * (MS_PER_UNIT[unit] ?? 0);
  // Zero means no timeout.
  return timeoutMs === 0 ? Deadline.never : Deadline.after(timeoutMs);
}

function bytesOf(header: string, value: string): Uint8Array {
  const data = value.length % 4 === 0 ? value.replace(/={1,2}$/, '') : value;
  const offset = data.search(/[^A-Za-z0-9+/]/);
  if (offset >= 0 || data.length % 4 === 1) {
    const name = header.replace(/(^|-)[a-z]/g, (first) => first.toUpperCase());
    const place = offset >= 0 ? offset : data.length - 1;
    throw new TextError(`invalid binary header ${name}: illegal base64 data at input byte ${place}`);
  }
  return new Uint8Array(Buffer.from(data, 'base64'));
}
