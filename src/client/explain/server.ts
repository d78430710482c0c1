import { advice, type Advice, askedFlags, etcdctl } from '../../base/index.ts';
import { type GrpcError, ReceiveLimitError, StatusCode } from '../../protocol/grpc/index.ts';
import { type Feature, firstRelease } from '../../protocol/wire/releases.ts';
import type { Explanation } from '../errors.ts';
import type { Situation } from './situation.ts';
import { hasReason, reasonIn, type ServerReason } from '../reasons.ts';

/** Explains a gRPC error status from a server, with a fix. Returns undefined if its message needs no explanation. */
export function explainServer(error: GrpcError, situation: Situation): Explanation | undefined {
  const reason = reasonIn(error.details);
  if (reason === undefined) return explainCode(error);
  // The error says that a message was too large to send. If our request did go out, the error is about the response,
  // and comes from the server or a proxy.
  if (reason === 'send-limit' && !error.unprocessed) return FOREIGN_SEND_LIMIT;
  if (reason === 'receive-limit' && !(error instanceof ReceiveLimitError)) return FOREIGN_RECEIVE_LIMIT;
  return (
    clusterCauses()[reason] ??
    requestCauses()[reason] ??
    explainRevision(reason, situation) ??
    explainAccess(reason, situation) ??
    explainCode(error)
  );
}

type Causes = Readonly<Partial<Record<ServerReason, Explanation>>>;

const memberStatus = (): Advice => advice`to see the members: ${etcdctl`endpoint status --cluster -w table`}`;
const showVersion = (): Advice => advice`to see the version: ${etcdctl`endpoint status`}`;

const clusterCauses = (): Causes => ({
  'no-leader': {
    cause: 'this member sees no leader: too few members are up, or it is cut off from them',
    hint: memberStatus(),
  },
  'not-leader': { cause: 'this member is not the leader, and only the leader can do this', hint: memberStatus() },
  'leader-changed': { cause: 'the leader changed while the request was under way', hint: 'try again' },
  'timed-out': {
    cause: 'the cluster did not commit the request in time: it is overloaded, or has lost its quorum',
    hint: memberStatus(),
  },
  'leader-failed': {
    cause: 'the leader failed while the request was under way',
    hint: advice`try again; ${memberStatus()}`,
  },
  'peers-lost': {
    cause: 'this member lost the connection to the others',
    hint: memberStatus(),
  },
  'apply-timed-out': {
    cause: 'this member is behind in applying committed requests: its disk or processor is too slow',
    hint: memberStatus(),
  },
  stopped: { cause: 'this member is shutting down', hint: 'try again, or another endpoint' },
  unhealthy: {
    cause: 'some members have not been connected long enough for a membership change',
    hint: memberStatus(),
  },
  'too-few-started': {
    cause: 'the change would leave too few started members for a quorum',
    hint: advice`first start the members that are listed as unstarted: ${etcdctl`member list`}`,
  },
  learner: {
    cause: 'this endpoint is a learner, which serves only a few kinds of request',
    hint: 'name a voting member in --endpoints (ETCDCTL_ENDPOINTS)',
  },
  'learner-behind': {
    cause: 'the learner has not caught up with the leader yet',
    hint: 'try again later',
  },
  'member-not-found': {
    cause: 'the cluster has no member with this ID',
    hint: advice`to see the IDs (hex): ${etcdctl`member list`}`,
  },
  'bad-transferee': {
    cause: 'leadership can only go to a voting member that is up',
    hint: advice`to see the members: ${etcdctl`member list`}`,
  },
});

const requestCauses = (): Causes => ({
  'no-space': {
    cause:
      'the database has reached its quota, and a NOSPACE alarm stops all writes; resolving the alarm compacts the history',
    hint: etcdctl`alarm resolve`,
  },
  overloaded: { cause: 'the server has too many requests waiting', hint: 'try again with fewer requests at a time' },
  corrupt: {
    cause: 'a CORRUPT alarm is on: the data of the members differ',
    hint: advice`replace the member that differs; to find it: ${etcdctl`doctor --hash`}`,
  },
  'lease-not-found': {
    cause: 'the lease has expired or been revoked, or never existed',
    hint: advice`to see the leases (hex): ${etcdctl`lease list`}`,
  },
  'ttl-too-large': { cause: 'a lease lasts 9000000000 seconds at most' },
  'no-root-user': { cause: 'authentication needs a user root first', hint: etcdctl`user add root` },
  'auth-disabled': {
    cause: 'the server does not require a user',
    hint: advice`remove --user, or enable authentication: ${etcdctl`auth enable`}`,
  },
  'bad-downgrade-target': {
    cause: 'a cluster can be downgraded by only one minor version at a time',
    hint: showVersion(),
  },
  'request-too-large': {
    cause: "the request is larger than the server's limit (1.5 MiB unless set)",
    hint: '--max-request-bytes=BYTES on the servers raises the limit',
  },
  'send-limit': {
    cause: 'the request is larger than the limit of this client',
    hint: "--max-request-bytes=BYTES (ETCDCTL_MAX_REQUEST_BYTES) raises the limit; the servers' --max-request-bytes must be high enough too",
  },
  'receive-limit': {
    cause: 'the response is larger than the limit of this client',
    hint: '--max-recv-bytes=BYTES (ETCDCTL_MAX_RECV_BYTES) raises the limit; get --limit=N makes responses smaller',
  },
});

const FOREIGN_SEND_LIMIT: Explanation = {
  cause: 'the message exceeds the send limit of the server, or of a proxy in front of it',
  hint: 'for etcd grpc-proxy, --max-send-bytes raises the limit of requests (1.5 MiB unless set)',
};

/** etcd's gRPC layer refuses a request that exceeds `--max-request-bytes` by more than 512 KiB before etcd sees it. */
const FOREIGN_RECEIVE_LIMIT: Explanation = {
  cause:
    "the request is larger than the server's limit (1.5 MiB unless set), or than the limit of a proxy in front of it",
  hint: '--max-request-bytes=BYTES on the servers raises the limit',
};

const COMPACT_RPC = '/etcdserverpb.KV/Compact';

function explainRevision(reason: ServerReason, { revision, compactRevision, rpc }: Situation): Explanation | undefined {
  // The hint differs for `compaction`, which takes its revision as an argument instead of --rev.
  const isCompaction = rpc === COMPACT_RPC;
  if (reason === 'future-revision') {
    const where =
      revision === undefined ? 'the cluster has not reached this revision' : `the cluster is at revision ${revision}`;
    return { cause: where, hint: isCompaction ? 'check the revision' : 'check --rev' };
  }
  if (reason === 'compacted') {
    if (isCompaction) {
      const cause = 'the history is already compacted at this revision or a later one';
      return { cause, hint: 'to remove more history, give a newer revision' };
    }
    const where =
      compactRevision === undefined ? 'the history at this revision' : `the history before revision ${compactRevision}`;
    return { cause: `${where} has been thrown away by compaction`, hint: 'use a newer --rev, or none' };
  }
  return undefined;
}

/** Whether key permissions can allow an RPC. All other RPCs that need a permission require the role root. */
const asksForKeys = (rpc: string): boolean => /^\/etcdserverpb\.(KV|Watch|Lease)\//.test(rpc) && rpc !== COMPACT_RPC;

/**
 * Whether an RPC's request names an existing user. For such an RPC, "user name not found" may refer to that user
 * instead of the caller.
 */
const namesUser = (rpc: string): boolean => /\.Auth\/User(?!Add$|List$)/.test(rpc);

const USER_FLAG = '--user NAME[:PASSWORD] (ETCDCTL_USER)';

function explainAccess(
  reason: ServerReason,
  { userName, lacksPassword, usesJwt, tls, rpc }: Situation,
): Explanation | undefined {
  const named = userName === undefined ? undefined : `user ${JSON.stringify(userName)}`;
  // The text after a colon is masked, because it may be a password.
  const hasColon = userName?.includes(':') === true;
  const argument = userName === undefined || hasColon ? 'USER' : userName;
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the other reasons are not about access
  switch (reason) {
    case 'no-user':
      if (lacksPassword)
        return {
          cause: `authentication is on, and ${named} came without a password`,
          hint: advice`add ${askedFlags('--password=PASSWORD (ETCDCTL_PASSWORD)')}`,
        };
      return {
        cause: 'authentication is on, and the request came without a user',
        hint: advice`give ${askedFlags(USER_FLAG)}, or a client certificate whose CN is a user`,
      };
    case 'user-not-found':
      if (named !== undefined || !tls?.certFile || rpc === undefined || namesUser(rpc)) return undefined;
      return {
        cause: `the CN in ${tls.certFile} is not a user of etcd`,
        hint: advice`give ${askedFlags(USER_FLAG)}, or another certificate`,
      };
    case 'permission-denied': {
      const who =
        named ??
        (usesJwt
          ? 'the user of --auth-jwt-token'
          : tls?.certFile
            ? `the user in ${tls.certFile} (its CN)`
            : 'an anonymous user');
      if (rpc !== undefined && !asksForKeys(rpc)) {
        return {
          cause: `${who} may not do this: it requires the role root`,
          hint: advice`root can grant it: ${etcdctl`user grant-role ${argument} root --user=root`}`,
        };
      }
      return {
        cause: `${who} may not do this`,
        hint: advice`root can grant it with role grant-permission; to see the user's roles: ${etcdctl`user get ${argument} --detail --user=root`}`,
      };
    }
    case 'wrong-password':
      return {
        cause: `wrong password, or there is no ${named ?? 'such user'}`,
        hint: hasColon
          ? 'with --password (ETCDCTL_PASSWORD), the whole value of --user is taken as the name: give the password only once'
          : advice`check ${askedFlags(`${USER_FLAG} and --password (ETCDCTL_PASSWORD)`)}`,
      };
    case 'invalid-token':
      if (usesJwt)
        return {
          cause: 'the server does not accept the token: it has expired, or was signed with another key',
          hint: 'check --auth-jwt-token (ETCDCTL_AUTH_JWT_TOKEN)',
        };
      return { cause: 'the token has expired, or the server has forgotten it', hint: 'try again' };
    case 'old-auth-revision':
      return { cause: 'users or roles changed while the request was under way', hint: 'try again' };
    default:
      return undefined;
  }
}

/** Explains an answer that is HTTP, but not gRPC. @param text a message with its HTTP status */
export function explainHttpAnswer(text: string): Explanation {
  if (hasReason(text, 'proxy-limit')) {
    return {
      cause: 'the request is larger than the limit of an HTTP proxy in front of etcd (HTTP status 413)',
      hint: "raise the proxy's limit for the body of a request; in nginx, that is client_max_body_size (1 MiB unless set)",
    };
  }
  if (hasReason(text, 'bad-gateway')) {
    return {
      cause: `an HTTP proxy got no answer from etcd (HTTP status ${/\b50[234]\b/.exec(text)?.[0]})`,
      hint: "is etcd running behind the proxy? The proxy's log has the cause",
    };
  }
  return {
    cause: 'the answer is not from etcd: a proxy or another server is in between',
    hint: 'check --endpoints (ETCDCTL_ENDPOINTS)',
  };
}

/** The RPCs that older etcd releases do not implement. */
const METHODS: readonly (readonly [string, Feature, string])[] = [
  ['MemberPromote', 'learners', 'learners need'],
  ['Downgrade', 'downgrade', 'a downgrade needs'],
  ['AuthStatus', 'authStatus', 'AuthStatus needs'],
  ['RangeStream', 'rangeStream', 'get --stream needs'],
];

function explainCode({ code, details }: GrpcError): Explanation | undefined {
  if (code === StatusCode.Unimplemented && !details.includes('HTTP')) {
    const [, feature, subject] = METHODS.find(([method]) => details.includes(`unknown method ${method}`)) ?? [];
    if (feature !== undefined)
      return { cause: `${subject} etcd ${firstRelease(feature)} or later`, hint: showVersion() };
    return {
      cause: 'the server does not know this call: its etcd version is too old, or it is not etcd',
      hint: showVersion(),
    };
  }
  return /HTTP|content-type/.test(details) ? explainHttpAnswer(details) : undefined;
}
