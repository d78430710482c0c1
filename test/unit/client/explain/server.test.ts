import { describe, expect, it } from 'vitest';
import { explainCall, type Situation } from '../../../../src/client/explain/index.ts';
import type { TlsFiles } from '../../../../src/client/index.ts';
import { GrpcError, ReceiveLimitError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { textOf } from '../../../support/advice.ts';

const files: TlsFiles = {
  certFile: 'cli.crt',
  keyFile: 'cli.key',
  caFile: 'ca.crt',
  serverName: '',
  skipVerify: false,
};

const explain = (error: GrpcError, situation: Partial<Situation> = {}): string =>
  explainCall(error, {}, { endpoints: [], ...situation })
    .details.map(textOf)
    .join('\n');

const status = (code: number, details: string): GrpcError => new GrpcError(code, details);

describe('an answer of the server', () => {
  it.each<[string, Partial<Situation>, RegExp]>([
    [
      'user name not found',
      { tls: files, rpc: '/etcdserverpb.Maintenance/Snapshot' },
      /the CN in cli.crt is not a user/,
    ],
    [
      'auth: user not found',
      { tls: files, rpc: '/etcdserverpb.Maintenance/Snapshot' },
      /the CN in cli.crt is not a user/,
    ],
    ['user name not found', { tls: files, rpc: '/etcdserverpb.Auth/AuthDisable' }, /the CN in cli.crt is not a user/],
    ['user name not found', { tls: files, rpc: '/etcdserverpb.Auth/UserList' }, /the CN in cli.crt is not a user/],
    ['user name not found', { tls: files, rpc: '/etcdserverpb.Auth/UserGet' }, /^(?![^]*CN)/],
    [
      'user name is empty',
      {},
      /came without a user\nhint: give --user NAME\[:PASSWORD\] \(ETCDCTL_USER\), or a client certificate/,
    ],
    [
      'user name is empty',
      { userName: 'alice', lacksPassword: true },
      /user "alice" came without a password\nhint: add --password=PASSWORD \(ETCDCTL_PASSWORD\)/,
    ],
    ['permission denied', { userName: 'alice' }, /^user "alice" may not do this/],
    ['permission denied', { usesJwt: true }, /^the user of --auth-jwt-token may not do this/],
    ['permission denied', { tls: files }, /^the user in cli.crt \(its CN\) may not do this/],
    ['permission denied', {}, /^an anonymous user may not do this/],
    [
      'permission denied',
      { rpc: '/etcdserverpb.KV/Range' },
      /\nhint: .*role grant-permission; .*user get USER --detail --user=root$/,
    ],
    [
      'permission denied',
      { rpc: '/etcdserverpb.Lease/LeaseRevoke' },
      /\nhint: .*role grant-permission; .*user get USER --detail --user=root$/,
    ],
    [
      'permission denied',
      { rpc: '/etcdserverpb.KV/Compact' },
      /\nhint: .*etcdctl user grant-role USER root --user=root$/,
    ],
    [
      'permission denied',
      { rpc: '/etcdserverpb.Maintenance/Snapshot' },
      /\nhint: .*user grant-role USER root --user=root$/,
    ],
    [
      'permission denied',
      { rpc: '/etcdserverpb.Cluster/MemberAdd' },
      /\nhint: .*user grant-role USER root --user=root$/,
    ],
    [
      'authentication failed, invalid user ID or password',
      { userName: 'alice' },
      /^wrong password, or there is no user "alice"/,
    ],
    ['authentication failed, invalid user ID or password', {}, /^wrong password, or there is no such user/],
    ['invalid auth token', { usesJwt: true }, /expired, or was signed with another key\nhint: check --auth-jwt-token/],
    ['invalid auth token', {}, /^the token has expired, or the server has forgotten it/],
    ['revision of auth store is old', {}, /changed while the request was under way/],
    ['authentication is not enabled', {}, /does not require a user\nhint: remove --user/],
    ['no leader', {}, /sees no leader.*\nhint: .*: etcdctl endpoint status --cluster/],
    ['not leader', {}, /not the leader/],
    ['mvcc: database space exceeded', {}, /quota.*NOSPACE[^]*alarm resolve/],
    ['mvcc: required revision has been compacted', {}, /history at this revision.*compaction\nhint: use a newer --rev/],
    ['mvcc: required revision is a future revision', {}, /has not reached this revision\nhint: check --rev/],
    [
      'mvcc: required revision has been compacted',
      { rpc: '/etcdserverpb.KV/Compact' },
      /already.*\nhint: to remove more history, give a newer revision/,
    ],
    ['mvcc: required revision is a future revision', { rpc: '/etcdserverpb.KV/Compact' }, /\nhint: check the revision/],
    ['request is too large', {}, /server's limit[^]*--max-request-bytes=BYTES on the servers/],
    ['too many requests', {}, /too many requests waiting/],
    ['corrupt cluster', {}, /CORRUPT alarm/],
    ['requested lease not found', {}, /expired or been revoked/],
    ['too large lease TTL', {}, /9000000000 seconds/],
    ['rpc not supported for learner', {}, /learner/],
    ['unhealthy cluster', {}, /connected long enough/],
    ['member not found', {}, /member list/],
  ])('the server error "etcdserver: %s" is explained in the situation %j', (said, situation, expected) => {
    expect(explain(status(StatusCode.Unknown, `etcdserver: ${said}`), situation)).toMatch(expected);
  });

  it('an older server\'s "auth: permission denied" for a maintenance call is explained too', () => {
    expect(explain(status(StatusCode.Unknown, 'auth: permission denied'))).toMatch(
      /^an anonymous user may not do this/,
    );
  });

  it.each([
    [
      StatusCode.ResourceExhausted,
      'trying to send message larger than max (3 vs. 2)',
      /or of a proxy in front of it\nhint: for etcd grpc-proxy, --max-send-bytes/,
    ],
    [
      StatusCode.ResourceExhausted,
      'grpc: received message larger than max (3 vs. 2)',
      /^the request is larger than the server's limit.*\nhint: --max-request-bytes=BYTES on the servers[^\n]*$/,
    ],
    [StatusCode.Unimplemented, 'unknown method MemberPromote', /learners need etcd 3.4 or later/],
    [StatusCode.Unimplemented, 'unknown method Other for service etcdserverpb.KV', /too old, or it is not etcd/],
    [StatusCode.Unimplemented, 'the answer is not gRPC: HTTP status 404', /a proxy or another server/],
    [StatusCode.Unavailable, 'HTTP status 503', /a proxy or another server/],
  ])('the gRPC error %d %s is explained', (code, details, expected) => {
    expect(explain(status(code, details))).toMatch(expected);
  });

  it("a request that was too large to send is explained with the client's limit", () => {
    const details = 'trying to send message larger than max (3 vs. 2)';
    expect(explain(new GrpcError(StatusCode.ResourceExhausted, details, { unprocessed: true }))).toMatch(
      /limit of this client\nhint: --max-request-bytes=BYTES \(ETCDCTL_MAX_REQUEST_BYTES\)/,
    );
  });

  it("a response that was too large to receive is explained with the client's limit", () => {
    expect(explain(new ReceiveLimitError(3, 2))).toMatch(/^the response is larger.*\nhint: --max-recv-bytes=BYTES/);
  });

  it('the explanation of a revision error includes the revisions that the server reported', () => {
    const compacted = status(StatusCode.OutOfRange, 'etcdserver: mvcc: required revision has been compacted');
    expect(explain(compacted, { compactRevision: 40n })).toMatch(/^the history before revision 40 has been/);
    const future = status(StatusCode.OutOfRange, 'etcdserver: mvcc: required revision is a future revision');
    expect(explain(future, { revision: 7n })).toBe('the cluster is at revision 7\nhint: check --rev');
  });

  it('a self-explanatory server error gets no extra explanation', () => {
    expect(explain(status(StatusCode.InvalidArgument, 'etcdserver: key is not provided'))).toBe('');
  });
});
