/**
 * protobuf: prints the encoded response message without a length prefix or newline. Several
 * responses follow each other without a separator.
 */
import * as codecs from '../../protocol/wire/codecs.ts';
import type * as pb from '../../protocol/wire/index.ts';
import type { PrinterOptions } from './options.ts';
import type { PrintedUpdate, Printer } from './printer.ts';
import { batchesOf } from './sequence.ts';
import { watchHeader } from './watch-header.ts';

interface Codec<Message> {
  encode(message: Message): { finish(): Uint8Array };
}

type Supported = Omit<
  Printer,
  | 'leaseRevoke'
  | 'offlineHashKv'
  | 'report'
  | 'outcome'
  | 'shortStatus'
  | 'line'
  | 'snapshotStatus'
  | `endpoint${string}`
  | `decoded${string}`
>;

export function protobufPrinter({ out }: PrinterOptions): Supported {
  const write = <Message>(codec: Codec<Message>, message: Message): void => {
    const bytes = codec.encode(message).finish();
    if (bytes.length > 0) out.write(bytes);
  };
  // In etcd's Go client, lease responses embed a ResponseHeader, and etcdctl prints only that header as protobuf.
  // The response to `lease revoke` embeds none, so etcdctl cannot print it.
  const header = (response: { readonly header: pb.ResponseHeader | undefined }): void => {
    if (response.header !== undefined) write(codecs.ResponseHeader, response.header);
  };
  return {
    get: (response) => write(codecs.RangeResponse, response),
    put: (response) => write(codecs.PutResponse, response),
    del: (response) => write(codecs.DeleteRangeResponse, response),
    txn: (response) => write(codecs.TxnResponse, response),
    watch: (update) => {
      // Concatenated protobuf messages are read as one message. The events are its last field, so the bytes are the same.
      let otherFields = watchResponse(update);
      if (update.events.length === 0) write(codecs.WatchResponse, otherFields);
      for (const events of batchesOf(update.events)) {
        write(codecs.WatchResponse, { ...otherFields, events });
        otherFields = EMPTY_WATCH_RESPONSE;
      }
    },
    leaseGrant: header,
    leaseTimeToLive: header,
    leaseList: header,
    leaseKeepAlive: header,
    memberAdd: (response) => write(codecs.MemberAddResponse, response),
    memberRemove: (_id, response) => write(codecs.MemberRemoveResponse, response),
    memberUpdate: (_id, response) => write(codecs.MemberUpdateResponse, response),
    memberPromote: (_id, response) => write(codecs.MemberPromoteResponse, response),
    memberList: (response) => write(codecs.MemberListResponse, response),
    moveLeader: (_leader, _target, response) => write(codecs.MoveLeaderResponse, response),
    alarm: (response) => write(codecs.AlarmResponse, response),
    downgradeValidate: (response) => write(codecs.DowngradeResponse, response),
    downgradeEnable: (response) => write(codecs.DowngradeResponse, response),
    downgradeCancel: (response) => write(codecs.DowngradeResponse, response),
    authStatus: (response) => write(codecs.AuthStatusResponse, response),
    userAdd: (_user, response) => write(codecs.AuthUserAddResponse, response),
    userGet: (_user, response) => write(codecs.AuthUserGetResponse, response),
    userList: (response) => write(codecs.AuthUserListResponse, response),
    userDelete: (_user, response) => write(codecs.AuthUserDeleteResponse, response),
    userChangePassword: (response) => write(codecs.AuthUserChangePasswordResponse, response),
    userGrantRole: (_user, _role, response) => write(codecs.AuthUserGrantRoleResponse, response),
    userRevokeRole: (_user, _role, response) => write(codecs.AuthUserRevokeRoleResponse, response),
    roleAdd: (_role, response) => write(codecs.AuthRoleAddResponse, response),
    roleGet: (_role, response) => write(codecs.AuthRoleGetResponse, response),
    roleList: (response) => write(codecs.AuthRoleListResponse, response),
    roleDelete: (_role, response) => write(codecs.AuthRoleDeleteResponse, response),
    roleGrantPermission: (_role, response) => write(codecs.AuthRoleGrantPermissionResponse, response),
    roleRevokePermission: (_role, _key, _rangeEnd, response) =>
      write(codecs.AuthRoleRevokePermissionResponse, response),
  };
}

const EMPTY_WATCH_RESPONSE: pb.WatchResponse = {
  header: undefined,
  watch_id: 0n,
  created: false,
  canceled: false,
  compact_revision: 0n,
  cancel_reason: '',
  fragment: false,
  events: [],
};

/**
 * Returns a response without its events. Like etcdctl, leaves out the watch ID and the cancel reason, and always includes
 * a header.
 */
function watchResponse(update: PrintedUpdate): pb.WatchResponse {
  return {
    ...EMPTY_WATCH_RESPONSE,
    header: watchHeader(update) ?? { cluster_id: 0n, member_id: 0n, revision: 0n, raft_term: 0n },
    created: update.created,
    canceled: update.canceled,
    compact_revision: update.compactRevision,
  };
}
