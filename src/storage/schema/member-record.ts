import { type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { formatJson } from '../../base/go/json.ts';
import { TextError, utf8Decode, utf8Encode } from '../../base/index.ts';

/** A member of the cluster. Its name is empty until it has started for the first time. */
export interface MemberRecord {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** The member data in a membership change in the log. */
export interface ChangeContext extends MemberRecord {
  /** Whether the change promotes a learner. A promotion has the same change type as adding a voter. */
  readonly isPromote: boolean;
}

/** Encodes a record as etcd does in the database and in the log. */
export function encodeMemberRecord({ id, peerUrls, isLearner, name, clientUrls }: MemberRecord): Uint8Array {
  const json = {
    id,
    peerURLs: peerUrls.length > 0 ? peerUrls : null,
    isLearner: isLearner || undefined,
    name: name || undefined,
    clientURLs: clientUrls.length > 0 ? clientUrls : undefined,
  };
  return utf8Encode(formatJson(json));
}

/** Encodes the context of a membership change that promotes a learner. */
export const encodePromotion = (id: bigint): Uint8Array =>
  utf8Encode(formatJson({ id, peerURLs: null, isPromote: true }));

/** Decodes a member record, or the context of a membership change. @throws TextError if the bytes are invalid */
export function decodeMemberRecord(bytes: Uint8Array): ChangeContext {
  const json = parseJson(utf8Decode(bytes));
  if (json === null || typeof json !== 'object' || Array.isArray(json))
    throw new TextError('a member record is not a JSON object');
  const { id, peerURLs, isLearner, name, clientURLs, isPromote } = json;
  return {
    id: typeof id === 'bigint' ? BigInt.asUintN(64, id) : 0n,
    peerUrls: texts(peerURLs),
    isLearner: isLearner === true,
    name: typeof name === 'string' ? name : '',
    clientUrls: texts(clientURLs),
    isPromote: isPromote === true,
  };
}

const texts = (value: JsonValue | undefined): string[] =>
  Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
