import type { JsonInput } from '../../../base/go/json.ts';
import { utf8DecodeStrict } from '../../../base/index.ts';
import type { DecodedValue, Decoder } from '../../../ecosystem/kubernetes/index.ts';
import type { KeyChange } from '../../../offline/snapshot/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { changeKind } from '../key-changes.ts';
import { hex } from '../text.ts';
import { YamlBinary } from './yaml-text.ts';
import type { DecodedDiffJson, DecodedPairJson } from '../documents/decoded.ts';

/** Only the names are checked, because YAML without `--decode` prints some of these fields in other forms. */
export type Members<Json> = { readonly [Name in keyof Json]?: JsonInput | undefined };

/** Returns the JSON fields of a key-value pair with its value decoded. */
export function entryOf(
  kv: KeyValue,
  decode: Decoder,
  idText: (id: bigint) => string = hex,
  isImplicit = false,
): Members<DecodedPairJson> {
  const key = utf8DecodeStrict(kv.key);
  const decoded = decode(kv);
  const isBinary = isImplicit && decoded.type === 'base64';
  return {
    ...(key === undefined ? { key: isImplicit ? new YamlBinary(kv.key) : undefined, key64: kv.key } : { key }),
    create_revision: kv.create_revision,
    mod_revision: kv.mod_revision,
    version: kv.version,
    lease: idText(kv.lease),
    value_type: decoded.type,
    value:
      decoded.type === 'encrypted'
        ? { encrypted: { ...decoded.value } }
        : isBinary
          ? new YamlBinary(kv.value)
          : decoded.value,
    ...remarks(decoded),
  };
}

/** Returns the JSON fields of a key that differs between two snapshots. */
export function differenceOf(change: KeyChange, decode: Decoder): Members<DecodedDiffJson> {
  const before = change.before && entryOf(change.before.read(), decode);
  const after = change.after && entryOf(change.after.read(), decode);
  return { change: changeKind(change), before, after };
}

/** Returns additional fields that explain why a value is incomplete or could not be decoded. */
function remarks(decoded: DecodedValue): Members<DecodedPairJson> {
  if ('reason' in decoded) return { reason: decoded.reason };
  if (decoded.type !== 'kubernetes') return {};
  const { unknownFields = [], undecoded } = decoded;
  return { unknown_fields: unknownFields.length === 0 ? undefined : unknownFields, undecoded };
}
