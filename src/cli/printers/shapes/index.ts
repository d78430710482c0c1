/**
 * shapes/: converts each response to the tree that json and yaml print (see Struct). Most responses
 * are printed as received. The others have the structure of etcd's Go client, which scripts depend
 * on.
 */
import { formatDuration } from '../../../base/index.ts';
import type {
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseTimeToLiveResponse,
  Member,
  ResponseHeader,
  ResponseOp,
  TxnResponse,
} from '../../../protocol/wire/index.ts';
import { hasTrait } from '../../io/release-traits.ts';
import type { ReplacedRelease } from '../../io/run.ts';
import type { EndpointFailure, EndpointHashKv, EndpointHealth, EndpointStatus } from '../endpoints.ts';
import type { PrintedUpdate, Printer } from '../printer.ts';
import { hex } from '../text.ts';
import { watchHeader } from '../watch-header.ts';
import { type Field, isZero, type Shape, Struct, structOf } from './struct.ts';

interface MembersResponse {
  readonly header: ResponseHeader | undefined;
  readonly member?: Member | undefined;
  readonly members: readonly Member[];
}

/** Converts a member response for `--hex`, with IDs as hexadecimal strings. */
function hexMembersShape(response: MembersResponse): Shape {
  const fields: Field[] = [['header', response.header === undefined ? null : hexHeader(response.header)]];
  if ('member' in response) fields.push(['member', response.member === undefined ? null : hexMember(response.member)]);
  fields.push(['members', response.members.map(hexMember)]);
  return new Struct(fields);
}

const hexHeader = (header: ResponseHeader): Shape => ({
  ...header,
  cluster_id: hex(header.cluster_id),
  member_id: hex(header.member_id),
});

const hexMember = (member: Member): Shape => ({ ...member, ID: hex(member.ID) });

/** Puts the header's fields next to the response's own fields, as in all lease responses except revoke's. */
function flattened(header: ResponseHeader | undefined, fields: Readonly<Record<string, Shape>>): Shape {
  const own: Field[] = header === undefined ? [] : Object.entries(header);
  return new Struct([...own.filter(([, value]) => !isZero(value)), ...Object.entries(fields)]);
}

const grantShape = ({ header, ID, TTL, error }: LeaseGrantResponse): Shape =>
  flattened(header, { ID, TTL, Error: error });

const keepAliveShape = ({ header, ID, TTL }: LeaseKeepAliveResponse): Shape => flattened(header, { ID, TTL });

const timeToLiveShape = ({ header, ID, TTL, grantedTTL, keys }: LeaseTimeToLiveResponse): Shape =>
  flattened(header, { id: ID, ttl: TTL, 'granted-ttl': grantedTTL, keys: keys.length === 0 ? null : keys });

const leasesShape = ({ header, leases }: LeaseLeasesResponse): Shape =>
  flattened(header, { leases: leases.map(({ ID }) => structOf({ id: ID })) });

const healthShape = ({ endpoint, health, tookNs, error, summary = error }: EndpointHealth): Shape =>
  structOf({
    endpoint,
    health,
    took: tookNs === undefined ? '' : formatDuration(tookNs),
    error: error === '' ? undefined : summary,
  });

const statusShape = (entry: EndpointStatus): Shape =>
  entry.failure === undefined
    ? structOf<Shape>({ Endpoint: entry.endpoint, Status: entry.status })
    : failureShape(entry);

const hashKvShape = (entry: EndpointHashKv): Shape =>
  entry.failure === undefined
    ? structOf<Shape>({ Endpoint: entry.endpoint, HashKV: entry.hashKv })
    : failureShape(entry);

const failureShape = ({ endpoint, failure }: EndpointFailure): Shape =>
  structOf({ Endpoint: endpoint, Error: failure });

/** The printer methods that `shapePrinter` leaves out, because json and yaml each handle them in their own way. */
type Special = 'endpointColumns' | 'shortStatus' | 'outcome' | `decoded${string}`;

export { isZero, type Shape, Struct } from './struct.ts';

/**
 * Creates a printer that passes each response to `emit` as a tree.
 * @param hexMembers whether to format the IDs in member responses as hexadecimal strings
 */
export function shapePrinter(
  emit: (shape: Shape) => void,
  hexMembers: boolean,
  matchedRelease?: ReplacedRelease,
): Omit<Printer, Special> {
  const hasEmptyLists = hasTrait(matchedRelease, 'printsEmptyLists');
  const listOf = (entries: readonly Shape[]): Shape => (entries.length === 0 && !hasEmptyLists ? null : entries);
  const members = (response: MembersResponse): void => emit(hexMembers ? hexMembersShape(response) : response);
  // These methods ignore the arguments that precede the response, which only the `simple` format needs.
  const second = (_name: unknown, response: object): void => emit(response);
  const third = (_name: unknown, _other: unknown, response: object): void => emit(response);
  return {
    get: (response) => emit(response),
    put: emit,
    del: emit,
    txn: (response) => emit(txnShape(response, hasTrait(matchedRelease, 'txnHasGoNames'))),
    watch: (update) => emit(watchShape(update, hasTrait(matchedRelease, 'printsEmptyEvents'))),
    leaseGrant: (response) => emit(grantShape(response)),
    leaseRevoke: second,
    leaseTimeToLive: (response) => emit(timeToLiveShape(response)),
    leaseList: (response) => emit(leasesShape(response)),
    leaseKeepAlive: (response) => emit(keepAliveShape(response)),
    memberAdd: (response) => members(response),
    memberRemove: (_id, response) => members(response),
    memberUpdate: (_id, response) => members(response),
    memberPromote: (_id, response) => members(response),
    memberList: (response) => members(response),
    endpointHealth: (list) => emit(listOf(list.map(healthShape))),
    endpointStatus: (list) => emit(listOf(list.map(statusShape))),
    endpointHashKv: (list) => emit(listOf(list.map(hashKvShape))),
    snapshotStatus: ({ hash, revision, liveKeys, totalSize, version }) =>
      emit(structOf({ hash, revision, totalKey: liveKeys, totalSize, version })),
    offlineHashKv: ({ hash, hashRevision, compactRevision }) => emit(structOf({ hash, hashRevision, compactRevision })),
    report: (report) => {
      const shape = report.shape();
      for (const document of isIterator(shape) ? shape : [shape]) emit(document);
    },
    line: () => undefined,
    moveLeader: third,
    alarm: emit,
    downgradeValidate: emit,
    downgradeEnable: emit,
    downgradeCancel: emit,
    authStatus: emit,
    userAdd: second,
    userGet: second,
    userList: emit,
    userDelete: second,
    userChangePassword: emit,
    userGrantRole: third,
    userRevokeRole: third,
    roleAdd: second,
    roleGet: second,
    roleList: emit,
    roleDelete: second,
    roleGrantPermission: second,
    roleRevokePermission: (_role, _key, _rangeEnd, response) => emit(response),
  };
}

const isIterator = (shape: Shape): shape is IterableIterator<Shape> =>
  typeof shape === 'object' && shape !== null && 'next' in shape && Symbol.iterator in shape;

/** Wraps each response of a transaction in a `Response` field, as etcdctl's JSON output does. */
function txnShape(response: TxnResponse, hasGoNames: boolean): Shape {
  return {
    header: response.header,
    succeeded: response.succeeded,
    responses: response.responses.map((op) => new Struct([['Response', answerShape(op, hasGoNames)]])),
  };
}

function answerShape(op: ResponseOp, hasGoNames: boolean): Shape {
  const txn = op.response_txn && txnShape(op.response_txn, hasGoNames);
  if (!hasGoNames) return txn === undefined ? op : { response_txn: txn };
  return {
    ResponseRange: op.response_range,
    ResponsePut: op.response_put,
    ResponseDeleteRange: op.response_delete_range,
    ResponseTxn: txn,
  };
}

/** Leaves the cancel reason empty, because it is only reported on stderr. */
function watchShape(update: PrintedUpdate, hasEmptyLists: boolean): Shape {
  return new Struct([
    ['Header', watchHeader(update) ?? {}],
    ['Events', update.events.length === 0 && !hasEmptyLists ? null : update.events],
    ['CompactRevision', update.compactRevision],
    ['Canceled', update.canceled],
    ['Created', update.created],
    ['CancelReason', ''],
  ]);
}
