import { GrpcError } from './errors.ts';
import type { ReceivedHeaders } from './http2/index.ts';
import { StatusCode } from './status.ts';
import type { Metadata } from './types.ts';

const NAME = /^[0-9a-z_.-]+$/;
/** Characters allowed in header values: printable ASCII, including the space. */
const PRINTABLE = /^[\x20-\x7e]*$/;

/** Headers that the protocol uses itself. Callers may not set them, and received metadata leaves them out. */
const reserved = new Set(['content-type', 'te', 'user-agent', 'connection', 'host', 'transfer-encoding', 'upgrade']);

export const isReservedName = (name: string): boolean =>
  name.startsWith(':') || name.startsWith('grpc-') || reserved.has(name);

/**
 * Adds a call's metadata to its request headers. Bytes are sent as base64 without padding.
 * @throws GrpcError (Internal) on an invalid name or value; the message omits the value, which may be a secret
 */
export function addMetadata(headers: Record<string, string>, metadata: Metadata): void {
  for (const [name, value] of Object.entries(metadata)) {
    if (!NAME.test(name) || isReservedName(name)) throw refusal(`metadata may not be named ${JSON.stringify(name)}`);
    headers[name] = name.endsWith('-bin') ? encodeBinary(name, value) : checkText(name, value);
  }
}

/**
 * Extracts the metadata from received headers. Repeated names have their values joined by ", "; for a repeated `-bin`
 * name only the first value is kept. `-bin` values that are not base64 are left out.
 */
export function readMetadata(headers: ReceivedHeaders): Metadata {
  const metadata: Record<string, string | Uint8Array> = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined || (isReservedName(name) && name !== 'grpc-status-details-bin')) continue;
    const text = String(value);
    if (!name.endsWith('-bin')) metadata[name] = text;
    else Object.assign(metadata, decodeBinary(name, text));
  }
  return metadata;
}

function encodeBinary(name: string, value: string | Uint8Array): string {
  if (typeof value === 'string') throw refusal(`metadata ${name} must be bytes, as its name ends in -bin`);
  return value.toBase64({ omitPadding: true });
}

function checkText(name: string, value: string | Uint8Array): string {
  if (typeof value !== 'string') throw refusal(`metadata ${name} holds bytes, so its name must end in -bin`);
  if (!PRINTABLE.test(value)) throw refusal(`metadata ${name} holds characters other than printable ASCII`);
  return value;
}

function decodeBinary(name: string, text: string): Metadata {
  const first = text.split(',', 1)[0]?.trim() ?? '';
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(first)) return {};
  return { [name]: new Uint8Array(Buffer.from(first, 'base64')) };
}

const refusal = (details: string): GrpcError => new GrpcError(StatusCode.Internal, details, { unprocessed: true });
