/** Reads the JSON of an answer. Anything may answer at an endpoint, so no field is trusted to exist. */
import { isError, quote } from '../../base/index.ts';
import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';
import { NoV2Api, V2Error } from './errors.ts';
import type { Answer } from './exchange.ts';

type Field = JsonValue | undefined;

const INVALID_JSON = 'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint.';

export const objectIn = (field: Field): JsonObject =>
  typeof field === 'object' && field !== null && !Array.isArray(field) ? field : {};
export const listIn = (field: Field): JsonValue[] => (Array.isArray(field) ? field : []);
export const textIn = (field: Field): string => (typeof field === 'string' ? field : '');

export function integerIn(field: Field): bigint {
  if (typeof field === 'number') return Number.isInteger(field) ? BigInt(field) : 0n;
  return /^\d+$/.test(textIn(field)) ? BigInt(textIn(field)) : 0n;
}

/** An index that `JSON.parse` could round, and that is therefore put in quotes. `parseJson` is too slow for a large listing. */
const LONG_INDEX = /("(?:createdIndex|modifiedIndex|index)":\s*)(\d{16,})/g;

function fieldsOf({ text }: Answer): JsonObject {
  try {
    return objectIn(JSON.parse(text.replace(LONG_INDEX, '$1"$2"')));
  } catch (error) {
    if (isError(error) && error.name === 'SyntaxError') return {};
    throw error;
  }
}

/** The error for an answer that does not come from the v2 API. */
export function foreignAnswer({ endpoint, status, text }: Answer, message = INVALID_JSON): V2Error {
  if (status === 404) return new NoV2Api(message, endpoint);
  const cause = `the answer is not etcd's: it has status ${status}, and begins with ${quote(text.slice(0, 60))}`;
  return new V2Error(message, [{ endpoint, cause, hint: 'check --endpoints, and any proxy in between' }]);
}

/** Returns the JSON object of an answer, which must have the field `required`. */
export function bodyOf(answer: Answer, required: string): JsonObject {
  const fields = fieldsOf(answer);
  if (!(required in fields)) throw foreignAnswer(answer);
  return fields;
}

/**
 * Returns the answer if its status is one of `wanted`.
 * @param quotesServer whether Go's error is the server's message. Otherwise, Go names only the status.
 */
export function withStatus(answer: Answer, wanted: readonly number[], quotesServer = false): Answer {
  if (wanted.includes(answer.status)) return answer;
  const unexpected = `unexpected status code ${answer.status}`;
  const message = textIn(fieldsOf(answer)['message']);
  if (message === '') throw foreignAnswer(answer, unexpected);
  throw quotesServer ? new V2Error(message) : new V2Error(unexpected, [{ cause: message }]);
}
