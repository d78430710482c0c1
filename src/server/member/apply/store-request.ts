import { isObject } from '../../../base/is-object.ts';
import { type JsonValue, parseJson } from '../../../base/text/parse-json.ts';
import { formatJson } from '../../../base/go/json.ts';
import { concatBytes, TextError } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { InternalRaftRequest, StoreRequest } from '../../../protocol/wire/disk.ts';
import type { Content } from './kind.ts';

/**
 * etcd up to 3.5 publishes member attributes and the cluster version as writes to the v2 store. etcd 3.4 understands
 * only these v2 writes, and etcd 3.7 only the equivalent v3 requests. This module reads both forms.
 */

const ATTRIBUTES_PATH = /^\/0\/members\/([0-9a-f]{1,16})\/attributes$/;
const VERSION_PATH = '/0/version';
const NOTHING = InternalRaftRequest.create();

/** The protobuf tag of the v2 write in an InternalRaftRequest, up to etcd 3.6: field 2, length-delimited. */
const STORE_REQUEST_TAG = (2 << 3) | 2;

/**
 * Appends the equivalent v2 write to an encoded request, so that every etcd release understands the request. etcd up to
 * 3.6 applies the v2 write. etcd 3.7 ignores it and reads the v3 fields. If there is no equivalent v2 write, the
 * request is returned unchanged.
 */
export function addStoreRequest(request: Uint8Array, id: bigint, content: Content): Uint8Array {
  const old = writeStoreRequest(id, content);
  return old ? concatBytes([request, Uint8Array.from([STORE_REQUEST_TAG, ...varint(old.length)]), old]) : request;
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}

/** Decodes the request in a log entry, which may be a v3 request or a write to the v2 store. */
export const decodeRequest = (data: Uint8Array): InternalRaftRequest =>
  isStoreRequest(data) ? readStoreRequest(data) : InternalRaftRequest.decode(data);

/** Whether an entry contains a v2 write: its fields begin with an id and the method PUT. */
export function isStoreRequest(data: Uint8Array): boolean {
  if (data[0] !== 0x08 && data[0] !== 0x12) return false;
  let at = 0;
  if (data[at] === 0x08) {
    at += 1;
    while ((data[at] ?? 0) >= 0x80) at += 1;
    at += 1;
  }
  const [tag, length, p, u, t] = data.subarray(at, at + 5);
  return tag === 0x12 && length === 3 && p === 0x50 && u === 0x55 && t === 0x54;
}

/** Converts a v2 write to the equivalent v3 request. The result has no content if there is no equivalent. */
export function readStoreRequest(data: Uint8Array): InternalRaftRequest {
  const { ID = 0n, Path = '', Val = '' } = StoreRequest.decode(data);
  const member = ATTRIBUTES_PATH.exec(Path)?.[1];
  if (member !== undefined) {
    const member_attributes = readAttributes(Val);
    if (member_attributes === undefined) return { ...NOTHING, ID };
    return { ...NOTHING, ID, cluster_member_attr_set: { member_ID: BigInt(`0x${member}`), member_attributes } };
  }
  if (Path === VERSION_PATH) return { ...NOTHING, ID, cluster_version_set: { ver: Val } };
  return { ...NOTHING, ID };
}

/** Encodes the v2 form of a request; returns undefined if it has none. */
export function writeStoreRequest(id: bigint, content: Content): Uint8Array | undefined {
  const { cluster_member_attr_set: attributes, cluster_version_set: version } = content;
  if (version) return StoreRequest.encode({ ID: id, Method: 'PUT', Path: VERSION_PATH, Val: version.ver }).finish();
  if (!attributes) return undefined;
  const { name = '', client_urls = [] } = attributes.member_attributes ?? {};
  const Path = `/0/members/${formatId(attributes.member_ID)}/attributes`;
  const Val = formatJson({
    ...(name !== '' && { name }),
    ...(client_urls.length > 0 && { clientURLs: [...client_urls] }),
  });
  return StoreRequest.encode({ ID: id, Method: 'PUT', Path, Val }).finish();
}

function readAttributes(text: string): { name: string; client_urls: string[] } | undefined {
  let value: JsonValue;
  try {
    value = parseJson(text);
  } catch (error) {
    if (error instanceof TextError) return undefined;
    throw error;
  }
  if (!isObject(value)) return undefined;
  const { name, clientURLs } = value;
  return {
    name: typeof name === 'string' ? name : '',
    client_urls: Array.isArray(clientURLs) ? clientURLs.filter((url) => typeof url === 'string') : [],
  };
}
