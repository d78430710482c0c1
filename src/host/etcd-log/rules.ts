/**
 * What the lines of etcd 3.3 to 3.7 mean. `entry.ts` knows their formats, `details.ts` their fields, and `unit-runs.ts` systemd's lines.
 *
 * A pattern is tried on the message followed by its error, alarm or output, and the first rule that matches wins. Where a pattern has
 * several phrases, they are usually zap's and capnslog's. A space in a pattern is optional, because wrapping loses it.
 */

/* oxlint-disable max-lines -- the order of the rows matters, so the table stays in one piece */

/** A line that tells how far a run has come. */
export interface Marker {
  readonly pattern: RegExp;
  readonly marks:
    | 'start'
    | 'identity'
    | 'ready'
    | 'serving'
    | 'signal'
    | 'closing'
    | 'closed'
    | 'gives-up'
    | 'progress'
    | 'noise';
  /** The place of a line within a start. A step that is not higher than the last step begins a new run. */
  readonly step?: number;
  /** The problems that are over when this line appears. If the line names a peer, only that peer's problems are. */
  readonly ends?: readonly Problem[];
  /** The database has room again, so an alarm may be disarmed after this line. Not every release logs that. */
  readonly makesRoom?: true;
  /** The line announces a member. Every start does that too, before etcd is ready. */
  readonly addsPeer?: true;
}

export type Problem = 'peer' | 'leader' | 'lock' | 'names' | 'quota' | 'corruption' | 'snapshot';

/**
 * What a rule is about, if doctor can also learn that from a member that answers.
 * - `absence`: a peer or the leader is missing. That is a symptom, and a member that fails has it too.
 * - `slowness`: a symptom that does not keep the member from serving.
 * - `figure`: a cause that does not keep the member from serving.
 * - `alarm`: it stands until it is disarmed, also after a restart.
 */
export type Topic = 'absence' | 'slowness' | 'figure' | 'alarm';

/** A line that proposes a cause. */
export interface Rule {
  readonly pattern: RegExp;
  readonly code: string;
  /**
   * - `stops`: the process ends, whatever the line's level is.
   * - `fault`: something is wrong. The process ends only if the line is fatal.
   * - `symptom`: it also happens in healthy clusters, so it matters only if it lasts or is severe.
   */
  readonly effect: 'stops' | 'fault' | 'symptom';
  /** Lines about different peers, or different callers, are different events. */
  readonly per?: 'peer' | 'caller';
  readonly problem?: Problem;
  readonly topic?: Topic;
  /**
   * In a member that serves, a symptom matters only from this number of lines on, or from this duration on. The lines
   * must be spread over at least `minSpanMs`, and the longest duration that they report must reach `minMs`.
   */
  readonly threshold?: {
    readonly count: number;
    readonly ms?: number;
    readonly minSpanMs?: number;
    readonly minMs?: number;
  };
  /** One line with these words proves the problem at that moment. Other lines of the rule only suggest or repeat it. */
  readonly proof?: RegExp;
  /** Nearly every log has such lines, so the threshold also applies to a fragment. */
  readonly isEveryday?: true;
  /** The milder rule for which the line counts too. */
  readonly implies?: 'slow-request';
  /** Any program may write these words, so they count only in a line that is known to be etcd's. */
  readonly isGeneric?: true;
  /** etcd writes the same words at a lower level when it goes on. */
  readonly needsError?: true;
  /** A member that has served writes the same words for a harmless reason. */
  readonly needsStart?: true;
  /** The line counts only if the size that it gives for the database reaches the quota. */
  readonly needsFullDatabase?: true;
  /** The line also counts if a client, or the program that embeds etcd, has written it. */
  readonly isFromWrapper?: true;
}

const rejected = (reason: RegExp): RegExp => new RegExp(`^rejected connection.*(?:${reason.source})`);
/** A peer or a client tries again and again. A port check or a run of doctor makes only a few attempts. */
const REJECTIONS = { count: 20 };

const rejectedCaller = <Code extends string>(code: Code, reason: RegExp) =>
  ({ pattern: rejected(reason), code, effect: 'symptom', threshold: REJECTIONS, per: 'caller' }) as const;

const PEER_FAILURE =
  /^(?:prober detected unhealthy|health check for peer \w+ could not connect|failed to (?:dial|reach|get cluster response)|could not get cluster response|peer (?:\w+ )?became inactive)/;
const peerFailure = (reason: RegExp): RegExp => new RegExp(`${PEER_FAILURE.source}.*(?:${reason.source})`);

const peerFault = <Code extends string>(code: Code, reason: RegExp) =>
  ({ pattern: peerFailure(reason), code, effect: 'fault', per: 'peer', problem: 'peer' }) as const;

const absentPeer = <Code extends string>(code: Code, pattern: RegExp) =>
  ({ pattern, code, topic: 'absence', effect: 'symptom', per: 'peer', problem: 'peer' }) as const;

const DNS_ERROR = String.raw`lookup \S+|failed to resolve "`;
const GAVE_UP = '(?:context canceled|context deadline exceeded|etcdserver: request timed out)';

export const rules = {
  // These lines quote what a client sent. They come first, so that a key cannot pass for another message.
  'request-failed': {
    pattern: new RegExp(
      String.raw`^apply request took too long: ${GAVE_UP}|^(?:read-only range )?request ".* with result "error:${GAVE_UP}[^"]*" took too long[^"]*$|^failed to revoke .*etcdserver: request timed out`,
    ),
    code: 'slow-requests',
    topic: 'slowness',
    effect: 'symptom',
    // A client that exits cancels its requests too, but these have not waited for long.
    threshold: { count: 3, minMs: 1000 },
    problem: 'leader',
    implies: 'slow-request',
  },
  'slow-request': {
    pattern:
      /^(?:apply request took too long|apply entries took too long|(?:read-only range )?request ".*took too long)/,
    code: 'slow-requests',
    topic: 'slowness',
    effect: 'symptom',
    threshold: { count: 30, ms: 1000 },
    isEveryday: true,
  },
  'request-without-space': {
    pattern: /^failed to apply request.*database space exceeded$|^failed to apply request.*etcdserver: no space$/,
    code: 'alarm-nospace',
    topic: 'alarm',
    effect: 'fault',
    problem: 'quota',
  },
  'client-request': {
    pattern:
      /^(?:(?:read-only range )?request "|request stats|start time = |trace\[|failed to apply request|invalid auth(?: token|entication)|invalid jwt token|authentication failed|invalid (?:password|user name)|failed to (?:parse a JWT|parse jwt|authenticate)|(?:added|deleted|changed|granted|revoked|updated) (?:a |the )?(?:new )?(?:user|role|password|permission|key))/,
    marks: 'noise',
  },

  // The course of a run.
  variable: { pattern: /^recognized (?:and used )?environment variable/, marks: 'start', step: 0 },
  arguments: { pattern: /^Running: ?$/, marks: 'start', step: 1 },
  version: { pattern: /^etcd Version: /, marks: 'start', step: 2 },
  listeners: { pattern: /^configuring peer listeners/, marks: 'start', step: 3 },
  settings: { pattern: /^starting an etcd server/, marks: 'start', step: 4 },
  // The only line of an ordinary start that is a warning in every release, and so the start of a log without `info`.
  'first-warning': { pattern: /^simple token is not cryptographically signed/, marks: 'start', step: 5 },
  identity: { pattern: /^(?:name = |data dir = |published (?:local member|\{Name))/, marks: 'identity' },
  ready: {
    pattern: /^ready to serve client requests|^serving (?:insecure )?client (?:requests|traffic)/,
    marks: 'ready',
    ends: ['leader', 'lock', 'names'],
  },
  // These show a quorum in a log without a start. During a start, etcd also resumes a compaction without one.
  compacted: { pattern: /^finished scheduled compaction|^\/health OK/, marks: 'serving', ends: ['leader'] },
  signal: { pattern: /^received (?:signal; shutting down|\w+ signal, shutting down)/, marks: 'signal' },
  // The second phrase is a warning, so a log without `info` has it too.
  closing: { pattern: /^closing etcd server|^stopp(?:ing|ed) (?:in)?secure grpc server due to/, marks: 'closing' },
  closed: { pattern: /^closed etcd server/, marks: 'closed' },
  elected: { pattern: /^raft\.node: \w+ (?:elected|changed) leader/, marks: 'progress', ends: ['leader'] },
  'peer-added': { pattern: /^added member(?: \w+ \[.*\] to cluster \w+)?$/, marks: 'progress', addsPeer: true },
  'peer-back': {
    // In 3.4, the line about the stream is a warning, so a log without the level `info` has only that line.
    pattern: /^peer (?:\w+ )?became active|^established TCP streaming|^removed (?:remote )?peer/,
    marks: 'progress',
    ends: ['peer'],
  },
  opened: {
    pattern: /^opened backend db|^(?:re)?starting (?:local )?member|^(?:restoring|recovering) (?:lease store|lessor)/,
    marks: 'progress',
    ends: ['lock'],
  },
  resolved: { pattern: /^resolved URL Host|^resolving \S+ to /, marks: 'progress', ends: ['names'] },
  'corruption-disarmed': { pattern: /^alarm disarmed.*CORRUPT/, marks: 'progress', ends: ['corruption'] },
  'quota-disarmed': { pattern: /^alarm disarmed/, marks: 'progress', ends: ['quota'] },
  defragmented: { pattern: /^finished defragment/, marks: 'progress', makesRoom: true },
  'snapshot-sent': {
    pattern:
      /^sent database snapshot$|^database snapshot .* sent out successfully|^received and saved database snapshot/,
    marks: 'progress',
    ends: ['snapshot'],
  },

  // etcd works in spite of these errors, whatever reason they give.
  'harmless-error': {
    pattern:
      /^(?:failed to lock file|failed to get file descriptor|cannot monitor file descriptor|failed to notify systemd)/,
    marks: 'noise',
  },

  // The system's reason says more than the name of the step that failed, so these rules come before the others.
  'certificate-file': {
    pattern:
      /open \S+\.(?:crt|pem|key|cert?): (?:no such file|permission denied)|tls: failed to (?:find any PEM data|parse private key)/,
    code: 'certificate-invalid',
    effect: 'fault',
    isGeneric: true,
  },
  'key-mismatch': {
    pattern: /tls: private key (?:type )?does not match public key/,
    code: 'certificate-key-mismatch',
    effect: 'fault',
    isGeneric: true,
  },
  'port-forbidden': { pattern: /listen tcp.*bind: permission denied/, code: 'setting-refused', effect: 'stops' },
  'name-unknown-at-start': {
    pattern: new RegExp(`(?:error validating peerURLs|but missing from|to match --initial-cluster).*(?:${DNS_ERROR})`),
    code: 'peer-name-unresolved',
    effect: 'stops',
  },
  'disk-full': {
    pattern: /no space left on device|disk quota exceeded|not enough space on the disk/,
    code: 'disk-nearly-full',
    effect: 'fault',
    isGeneric: true,
  },
  'read-only-disk': { pattern: /read-only file system/, code: 'data-not-writable', effect: 'fault', isGeneric: true },
  'disk-error': {
    pattern: /input\/output error|structure needs cleaning|stale (?:NFS )?file handle/,
    code: 'disk-failing',
    effect: 'fault',
    isGeneric: true,
  },
  'no-permission': {
    pattern: /(?<!auth|etcdserver|connect): permission denied|(?:open|mkdir|chmod|rename) \S+: operation not permitted/,
    code: 'data-not-writable',
    effect: 'fault',
    isGeneric: true,
  },
  'directory-unreadable': { pattern: /^error listing data dir/, code: 'data-not-writable', effect: 'stops' },
  'directory-mode': {
    pattern:
      /^(?:discovery failed: |failed to start etcd: )?cannot access data directory: directory .* exist without desired file permission/,
    code: 'data-not-writable',
    effect: 'stops',
  },
  'out-of-files': {
    pattern: /too many open files|file descriptors are used|file descriptor limit.* is (?:used|too low)/,
    code: 'many-open-files',
    topic: 'figure',
    effect: 'fault',
    isGeneric: true,
  },
  'out-of-memory': {
    pattern: /^(?:fatal error: )?runtime: out of memory|^fatal error: out of memory|cannot allocate memory/,
    code: 'out-of-memory',
    effect: 'fault',
    isGeneric: true,
  },

  // Settings.
  'unknown-flag': { pattern: /flag provided but not defined/, code: 'setting-refused', effect: 'stops' },
  'variable-and-flag': {
    pattern: /conflicting environment variable/,
    code: 'setting-refused',
    effect: 'stops',
  },
  'invalid-value': {
    pattern: /invalid (?:boolean )?value ".*" for (?:flag )?(?:-|ETCD_)|^flag needs an argument/,
    code: 'setting-refused',
    effect: 'stops',
  },
  'name-in-listen-url': { pattern: /expected IP in URL for binding/, code: 'setting-refused', effect: 'stops' },
  'invalid-settings': {
    pattern: /^(?:failed to verify flags|error verifying flags)/,
    code: 'setting-refused',
    effect: 'stops',
  },
  'tls-without-certificate': { pattern: /cannot listen on TLS for/, code: 'setting-refused', effect: 'stops' },
  'unsupported-architecture': {
    pattern:
      /^etcd on unsupported platform without|^(?:[Rr]efusing to run|running) etcd on unsupported architecture since/,
    code: 'setting-refused',
    effect: 'stops',
    needsError: true,
  },
  'discovery-token-used': {
    pattern: /registered with discovery service|^member with duplicated name/,
    code: 'setting-refused',
    effect: 'stops',
  },
  // etcd writes this advice after every failed start with a discovery URL.
  'closing-advice': { pattern: /failed to bootstrap(?: the cluster|; discovery token)/, marks: 'gives-up' },
  'name-not-in-initial-cluster': {
    pattern:
      /couldn't find local name|but missing from --initial-|--initial-cluster (?:must include|has )|--initial-advertise-peer-urls has |initial cluster \S+ has duplicate url|failed to resolve \S+ to match/,
    code: 'initial-cluster-differs',
    effect: 'stops',
  },
  'forced-new-cluster': {
    pattern: /^forcing restart (?:of )?member/,
    code: 'force-new-cluster',
    topic: 'figure',
    effect: 'fault',
  },

  // Listeners.
  'port-in-use': {
    pattern: /listen tcp.*bind: (?:address already in use|Only one usage)/,
    code: 'port-in-use',
    effect: 'stops',
  },
  'address-not-on-node': {
    pattern: /listen tcp.*bind: (?:can(?:no|')t assign requested address|The requested address is not valid)/,
    code: 'address-not-on-node',
    effect: 'stops',
  },
  // Membership.
  'already-bootstrapped': { pattern: /has already been bootstrapped/, code: 'data-lost', effect: 'stops' },
  'entries-lost': { pattern: /tocommit\(\d+\) is out of range/, code: 'data-lost', effect: 'stops' },
  'not-added': {
    pattern: /error validating peerURLs|member count is unequal/,
    code: 'member-not-added',
    effect: 'stops',
  },
  'no-peer-answers': {
    pattern: /cannot fetch cluster info from peer urls/,
    code: 'peers-unreachable',
    effect: 'stops',
  },
  removed: {
    pattern: /has been permanently removed from the cluster|data-dir used by this member must be removed/,
    code: 'member-removed',
    effect: 'stops',
  },
  'cluster-id-mismatch': {
    pattern: /cluster ID mismatch/,
    code: 'wrong-cluster',
    effect: 'fault',
    per: 'peer',
    problem: 'peer',
  },
  'member-id-mismatch': {
    pattern: /^ignored streaming request; ID mismatch|^streaming request ignored \(ID mismatch/,
    code: 'wrong-member',
    effect: 'symptom',
    threshold: { count: 10 },
  },
  'unknown-caller': {
    pattern: /^failed to find remote peer in cluster|^failed to find member \w+ in cluster/,
    code: 'wrong-member',
    effect: 'symptom',
    threshold: { count: 100 },
    per: 'peer',
    problem: 'peer',
  },
  'removed-caller': {
    pattern:
      /^rejected stream from remote peer because it was removed|^rejected the stream from peer \w+ since it was removed/,
    code: 'wrong-member',
    effect: 'symptom',
    // An ordinary removal gives a few of these lines within a second.
    threshold: { count: 10, minSpanMs: 20_000 },
    per: 'peer',
  },
  'k3s-address-changed': {
    pattern: /this server is (?:a )?not a member of the etcd cluster/,
    code: 'peer-url-differs',
    effect: 'symptom',
    isFromWrapper: true,
  },

  // Releases.
  'downgrade-pending': {
    pattern: /not allowed to join when downgrade is enabled/,
    code: 'downgrade-in-progress',
    effect: 'stops',
  },
  'data-of-newer-release': {
    pattern: /invalid downgrade; |cannot be downgraded|[Ff]ailed to validate schema/,
    code: 'release-refuses-data',
    effect: 'stops',
  },
  'cluster-of-other-release': {
    pattern: /incompatible with current running cluster/,
    code: 'versions-differ',
    effect: 'stops',
  },
  'v2-data': {
    pattern: /illegal v2store content|detected disallowed custom content in v2store/,
    code: 'release-refuses-data',
    effect: 'stops',
  },
  'v2-requests': { pattern: /detected disallowed v2 WAL/, code: 'release-refuses-data', effect: 'stops' },

  // The data.
  'database-locked': {
    pattern: /db file is flocked|another etcd process is using|waiting for it to exit before starting/,
    code: 'data-locked',
    effect: 'fault',
    problem: 'lock',
    // A follower also opens the database that the leader has sent.
    needsStart: true,
  },
  'wal-locked': { pattern: /file already locked/, code: 'data-locked', effect: 'fault' },
  'database-behind-snapshot': {
    pattern:
      /failed to recover v3 backend|recovering backend from snapshot error|failed to find database snapshot file|database file \(.*\) (?:of the backend is missing|does not match with snapshot)/,
    code: 'data-unreadable',
    effect: 'stops',
  },
  'database-ahead-of-log': {
    pattern: /adjusted commit index (?:is ahead of|\d+ exceeds) the last WAL entry/,
    code: 'data-unreadable',
    effect: 'stops',
  },
  'database-damaged': {
    pattern:
      /freepages: failed to get all reachable|invalid freelist page|invalid page type|page \d+ already freed|assertion failed: Page expected|(?:failed to|cannot) open database.*(?:invalid database|checksum error|file size too small|version mismatch)|range (?:failed to find revision pair|cannot find rev)/,
    code: 'data-unreadable',
    effect: 'stops',
  },
  'wal-missing': {
    pattern: /wal: (?:file|snapshot) not found/,
    code: 'data-unreadable',
    effect: 'fault',
  },
  'wal-damaged': {
    pattern:
      /wal(?:pb)?: (?:crc mismatch|max entry size limit|slice bounds out of range)|^failed to read WAL, cannot be repaired|^read wal error|^repair wal error|^WAL error .* cannot be repaired/,
    code: 'data-unreadable',
    effect: 'fault',
  },
  'hashes-differ': {
    pattern:
      /found data inconsistency|found (?:different hash|hash mismatch)|^mismatched hashes|^same compact revision then hashes must match|'s hash \d+ != |Detected compaction hash mismatch/,
    code: 'data-differ',
    effect: 'fault',
  },
  'corruption-alarm': {
    pattern: /(?:alarm|ALARM).*CORRUPT|etcdserver: corrupt cluster/,
    code: 'alarm-corrupt',
    topic: 'alarm',
    effect: 'fault',
    problem: 'corruption',
  },
  // From 3.6 on, etcd can raise the alarm and refuse writes without a line, but it logs both sizes when it starts.
  'started-over-quota': {
    pattern: /^recovered v3 backend/,
    code: 'alarm-nospace',
    topic: 'alarm',
    effect: 'fault',
    problem: 'quota',
    needsFullDatabase: true,
    proof: /^recovered/,
  },
  'quota-exceeded': {
    pattern: /exceeded backend quota|database space exceeded|^(?!.*disarm).*(?:alarm|ALARM).*NOSPACE/,
    code: 'alarm-nospace',
    topic: 'alarm',
    effect: 'fault',
    problem: 'quota',
    proof: /exceeded backend quota|^alarm (?:\w+ )?raised/,
    isFromWrapper: true,
  },

  // Connections that this member rejected.
  'port-check': { pattern: rejected(/EOF|connection reset|i\/o timeout|use of closed|broken pipe/), marks: 'noise' },
  'caller-certificate-dates': {
    pattern: rejected(/certificate has expired or is not yet valid/),
    code: 'certificate-expired',
    effect: 'fault',
    per: 'caller',
  },
  'caller-certificate-host': rejectedCaller(
    'certificate-wrong-host',
    /does not match any of DNSNames|certificate is valid for/,
  ),
  'caller-certificate-use': rejectedCaller('certificate-wrong-use', /incompatible key usage/),
  'caller-certificate-authority': rejectedCaller('certificate-untrusted', /signed by unknown authority/),
  'caller-refuses-certificate': {
    pattern: rejected(/remote error: tls: /),
    code: 'certificate-refused',
    effect: 'symptom',
    // Neither a port check nor doctor sends an alert.
    threshold: { count: 3 },
    per: 'caller',
  },
  'caller-without-certificate': rejectedCaller('certificate-refused', /didn't provide a certificate/),
  'caller-without-tls': rejectedCaller(
    'scheme-differs',
    /does not look like a TLS handshake|oversized record received/,
  ),

  // Connections to peers.
  'peer-certificate-dates': peerFault('certificate-expired', /certificate has expired or is not yet valid/),
  'peer-certificate-host': peerFault(
    'certificate-wrong-host',
    /certificate is (?:not )?valid for|doesn't contain any IP SANs/,
  ),
  'peer-certificate-authority': peerFault('certificate-untrusted', /signed by unknown authority/),
  'peer-refuses-certificate': peerFault('certificate-refused', /remote error: tls: |x509: /),
  'peer-without-tls': peerFault(
    'scheme-differs',
    /does not look like a TLS handshake|HTTP response to HTTPS client|malformed HTTP response/,
  ),
  'peer-name-unknown': {
    pattern: peerFailure(/lookup \S+/),
    code: 'peer-name-unresolved',
    effect: 'symptom',
    per: 'peer',
    problem: 'peer',
  },
  'own-name-unknown': {
    pattern: /^failed to resolve URL Host|^failed resolving host|^could not resolve host/,
    code: 'peer-name-unresolved',
    effect: 'symptom',
    problem: 'names',
  },
  'peer-refuses-connection': absentPeer('member-down', peerFailure(/connection refused|actively refused/)),
  'peer-silent': absentPeer(
    'member-unreachable',
    peerFailure(/no route to host|network is unreachable|timeout|timed out|deadline exceeded/),
  ),
  'peer-lost': absentPeer('member-down', PEER_FAILURE),
  'snapshot-not-sent': {
    pattern:
      /^failed to (?:send database snapshot|save incoming database|save KV snapshot)|^database snapshot .* failed to be sent/,
    code: 'member-lagging',
    topic: 'slowness',
    effect: 'symptom',
    threshold: { count: 2 },
    problem: 'snapshot',
  },

  // The leader.
  'not-published': {
    pattern: /^failed to publish local member|^publish error/,
    code: 'no-leader',
    topic: 'absence',
    effect: 'fault',
    problem: 'leader',
  },
  campaign: {
    pattern:
      /^\w+ is starting a new election|^\w+ no leader at term|RAFT NO LEADER|^serving \/health false; no leader|^\/health error; no leader|stepped down to follower since quorum is not active/,
    code: 'no-leader',
    topic: 'absence',
    effect: 'symptom',
    threshold: { count: 3 },
    proof: /quorum is not active/,
    problem: 'leader',
  },
  'leader-lost': {
    pattern: /^raft\.node: \w+ lost leader/,
    code: 'frequent-elections',
    topic: 'slowness',
    effect: 'symptom',
    threshold: { count: 4 },
  },

  // Slowness.
  'slow-sync': {
    pattern: /^slow fdatasync|^sync duration of/,
    code: 'disk-stalls',
    topic: 'figure',
    effect: 'symptom',
  },
  'late-heartbeat': {
    pattern: /failed to send out heartbeat on time|A tick missed to fire/,
    code: 'slow-requests',
    topic: 'slowness',
    effect: 'symptom',
    threshold: { count: 6, ms: 1000 },
  },
  // A probe has used another method than GET.
  'wrong-probe': { pattern: /^\/health error(?:$| \(status code 405)|^Health request error/, marks: 'noise' },
  'slow-read-index': {
    pattern:
      /^waiting for ReadIndex response took too long|^timed out waiting for read index|^serving \/health false|^\/health error|^Health check error.*_read failed/,
    code: 'slow-requests',
    topic: 'slowness',
    effect: 'symptom',
    // Reads also wait during one short gap in the quorum, as when a second member joins.
    threshold: { count: 10, minSpanMs: 20_000 },
  },
  'clock-drift': {
    pattern: /high clock drift|^the clock difference against peer/,
    code: 'clock-differs',
    topic: 'figure',
    effect: 'symptom',
    threshold: { count: 2 },
    per: 'peer',
  },
  // A leader tries twice a second. The other errors only mean that the lease or the leadership has gone meanwhile.
  'revoke-failed': {
    pattern: /^failed to revoke(?!.*(?:lease not found|context canceled|server stopped|leader|too many requests))/,
    code: 'leases-not-expiring',
    effect: 'symptom',
    threshold: { count: 10, minSpanMs: 5000 },
  },

  // Warnings of ordinary starts, restarts, joins, upgrades and clients.
  'membership-change': {
    pattern:
      /rejecting (?:member|remove member|promote)|^Reject (?:add|remove) member|^skipped (?:attributes|updating|removing)|cannot campaign at term|is unpromotable|^Validation on configuration change|too many learner|can only promote a learner/,
    marks: 'noise',
  },
  upgrade: {
    pattern:
      /^the local etcd version \S+ is not up-to-date|has a higher version|^leader found higher-versioned|^remotes server has mismatching|downgrade enabled status|^Failed to (?:detect (?:storage )?schema|monitor cluster version)|^consistent index (?:was )?never saved/,
    marks: 'noise',
  },
  'skipped-check': {
    pattern:
      /cannot (?:check|fetch) (?:the )?hash|^skipped revision in compaction hash|^Skipped peer's hash|^failed hash kv request|hash-kv error|^Ignore the (?:lease|checkpoint)|^Current member isn't a leader/,
    marks: 'noise',
  },
  // etcd looks at its settings and its data directory first, so these lines can come before any line that marks a start.
  'before-start': {
    pattern:
      /^(?:unrecognized environment variable|Running http and grpc server on single port|(?:Flag \S+|--\S+|Allowed\w+|V2 discovery|advertise-\S+ \S+) (?:is|has been) deprecated|it isn't recommended to use default name|running etcd on unsupported architecture|(?:detected|failed to detect) default host|'data-dir' was empty|found invalid file|server has been already initialized)/,
    marks: 'noise',
  },
  'start-warning': {
    pattern:
      /^(?:found invalid env|check file permission|no data-dir provided|ignoring (?:client|peer) auto TLS|(?:The scheme of \w+ url \S+|scheme) is (?:HTTP|http)|found unexpected non-snap|skipped unexpected non|ignored file|forgot to set|cannot detect storage schema|failed to update storage version|V\d discovery settings|discovery token (?:is )?ignored|(?:MaxRequestBytes|backend quota) \S+ exceeds maximum recommended|exceeded recommended request limit|quota exceeds the maximum|disabling backend quota|automatically generate cert|flag is no longer supported|Detected that checkpointing is enabled without|adjusting watch progress|grpc service status changed|(?:etcdserver: )?failed to register grpc metrics)/,
    marks: 'noise',
  },
  'peer-restart': {
    pattern:
      /^(?:lost (?:the )?TCP streaming|closed (?:an existing |the )?TCP|failed to (?:get version|(?:read|write) \w+ on stream|write database snapshot|process Raft message|process raft message|send out)|cannot get the version|dropped (?:internal )?(?:Raft message|Msg)|dropped (?:Msg|internal raft)|server has stopped|stopped publish|aborting cluster version|closing (?:peer|client) listener|server is likely overloaded|avoid queries with large|stopped (?:TCP )?streaming|rejected (?:Raft message|stream|the stream)|reject message from removed|ignored? (?:out-of-date|old) read index|skipped leadership|leadership transfer failed|failed to (?:transfer|update cluster version|update cluster|promote))/,
    marks: 'noise',
  },
  'client-gone': {
    pattern:
      /failed to (?:receive|send) (?:pending )?(?:watch|lease keepalive)|^ignoring common name|^request auth revision|lease not found|^grpc: |^transport: |^\d{4}\/\d\d\/\d\d [\d:]+ (?:grpc|transport): |^\[(?:core|transport)\]|context canceled|^failed to revoke|^failed to renew lease|required revision has been compacted|[Ss]erver closed|use of closed network connection|mux: (?:listener|server) closed|^http: TLS handshake error/,
    marks: 'noise',
  },
} as const satisfies Record<string, Rule | Marker>;

type Table = typeof rules;
/** The names of the rules that propose a cause. */
export type RuleName = { [Name in keyof Table]: Table[Name] extends { code: string } ? Name : never }[keyof Table];
export type LogCode = Table[RuleName]['code'];
export const logCodes: ReadonlySet<LogCode> = new Set(
  Object.values(rules).flatMap((rule) => ('code' in rule ? rule.code : [])),
);

/** Phrases that only etcd's server writes. They are also looked for behind text that no format explains. */
export const distinctive =
  /rejected connection (?:from|on)|health check for peer|prober detected|publish error: |failed to publish local|slow fdatasync|sync duration of|apply request took|error verifying flags|failed to verify flags/;

/** A read that was answered. It has needed a quorum, unless it was serializable. */
export const answeredRead = {
  response: /(?:^|" with result ")range_response_count:\d/,
  withoutQuorum: /serializable:/,
} as const;

/** Another program says that etcd does not serve it. */
export const complaint =
  /^retrying of unary invoker failed.*(?:DeadlineExceeded|Unavailable)|^Failed to test (?:data store|etcd) connection/;

/** The packages that etcd 3.3 and 3.4 name in front of a message. */
export const packageName =
  /^(?:etcdmain|etcdserver(?:\/[\w/]+)?|embed|raft|rafthttp|wal|snap|mvcc(?:\/backend)?|pkg\/\w+): /;

/** What Go's runtime writes when the process crashes, and the lines of the stack that follows. */
export const crash = {
  start: /^(?:panic: |fatal error: |unexpected fault address|SIG(?:SEGV|BUS|ILL|ABRT): |runtime: out of memory)/,

  etcdFrame:
    /^(?:\S{1,100}\/vendor\/)?(?:go\.etcd\.io|github\.com\/(?:coreos|etcd-io|boltdb))\/(?!\S*(?:zap|capnslog))[^\s(]+\(/,
  /** If the innermost frame of etcd matches, the crash happened while bbolt read a page. */
  databaseFrame: /\/b?bolt(?:@[^/]*)?[./]/,
  /** Crashes in bbolt that are not explained by the content of the file. */
  notDamage: /out of memory|concurrent map|nil pointer|all goroutines are asleep/,
} as const;

/** The line that 3.3 to 3.5 write when an alarm is raised. These releases also log when it is disarmed. */
export const alarmRaised = /^alarm (?:\w+ )?raised/;

/** k3s and RKE2 run a second etcd on a copy of the data at each start, and close it again. */
export const temporaryData = /\/etcd-tmp(?:$|[/"])/;
