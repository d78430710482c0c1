/** One command of the tour. */
export interface Step {
  /** A description that is printed before the command. */
  readonly about: string;
  /** Arguments of the command. `$NAME` is replaced with a value that is only known at run time. */
  readonly args: readonly string[];
  /** Connect only to this endpoint. */
  readonly endpoint?: '$LEADER' | '$RETURNED';
  /** The tool to run. Default: etcdctl. */
  readonly tool?: 'etcdutl';
  readonly stdin?: string;
  /** The expected exit code. Default: 0. */
  readonly exitCode?: number;
  /** A pattern that the output must match. */
  readonly expect?: RegExp;
  /** Stop a command that runs forever after this many lines of output. */
  readonly stopAfterLines?: number;
}

export const offlineSteps: readonly Step[] = [
  { about: 'Which etcdctl is this?', args: ['version'] },
  { about: 'A misspelt command', args: ['gett', 'greeting'], exitCode: 1 },
];

/** On Windows, echo is a shell built-in, not a program. */
const echo = process.platform === 'win32' ? ['cmd', '/c', 'echo'] : ['echo'];

const transaction = `value("greeting") = "hello"

put greeting "hello again"
get greeting

put greeting hello

`;

export const onlineSteps: readonly Step[] = [
  { about: 'Write a key', args: ['put', 'greeting', 'hello'], expect: /^OK$/m },
  { about: 'Read it', args: ['get', 'greeting'], expect: /^greeting\nhello$/m },
  { about: 'Read it for a program', args: ['get', 'greeting', '-w', 'json'], expect: /"value":"aGVsbG8="/ },
  {
    about: 'A transaction: change the value only if it is what we think',
    args: ['txn'],
    stdin: transaction,
    expect: /^SUCCESS$[^]*hello again/m,
  },
  {
    about: 'Every change since the first revision',
    args: ['watch', 'greeting', '--rev', '1'],
    stopAfterLines: 6,
    expect: /PUT\ngreeting\nhello\nPUT\ngreeting\nhello again/,
  },
  {
    about: 'Write a key only if it does not exist',
    args: ['put', 'greeting', 'hi', '--if-absent'],
    exitCode: 8,
  },
  { about: 'Copy a key', args: ['cp', 'greeting', 'drafts/greeting'], expect: /^1 key copied$/m },
  {
    about: 'Rename a prefix in one transaction',
    args: ['mv', 'drafts/', 'archive/', '--prefix'],
    expect: /^1 key moved$/m,
  },
  { about: 'A lease: keys that go when it ends', args: ['lease', 'grant', '60'], expect: /granted with TTL\(60s\)/ },
  { about: 'All leases', args: ['lease', 'list'], expect: /found 1 leases/ },
  {
    about: 'A lock, held while a command runs',
    args: ['lock', 'maintenance', '--', ...echo, 'holding', 'the', 'lock'],
    expect: /holding the lock/,
  },
  { about: 'The members', args: ['member', 'list', '-w', 'table'], expect: /m1[^]*m2[^]*m3|started/ },
  { about: 'Their health', args: ['endpoint', 'health', '--cluster'], expect: /is healthy/ },
  { about: 'Their status', args: ['endpoint', 'status', '-w', 'table'], expect: /true[^]*false|false[^]*true/ },
  { about: 'A role that may read greetings', args: ['role', 'add', 'reader'] },
  { about: '… and only these', args: ['role', 'grant-permission', 'reader', 'read', 'greeting', '--prefix'] },
  { about: 'What it may do', args: ['role', 'get', 'reader'], expect: /greeting/ },
  { about: 'A backup', args: ['snapshot', 'save', '$TOUR/backup.db'], endpoint: '$LEADER', expect: /Snapshot saved/ },
  {
    about: 'What is in it',
    args: ['snapshot', 'status', '$TOUR/backup.db', '-w', 'table'],
    expect: /REVISION/,
    tool: 'etcdutl',
  },
  {
    about: 'A member of a new cluster made of it',
    args: ['snapshot', 'restore', '$TOUR/backup.db', '--data-dir', '$TOUR/restored'],
    tool: 'etcdutl',
  },
  { about: 'Old revisions go', args: ['compaction', '3'], expect: /compacted revision 3/ },
  {
    about: 'What a failure says: a revision that is gone',
    args: ['get', 'greeting', '--rev', '2'],
    exitCode: 1,
  },
  {
    about: '… and an endpoint where nothing listens',
    args: ['get', 'greeting', '--endpoints', '127.0.0.1:1', '--command-timeout', '300ms'],
    exitCode: 1,
  },
];

/** The steps that run after the leader was killed. */
export const survivalSteps: readonly Step[] = [
  { about: 'Two of three members go on: the key is still there', args: ['get', 'greeting'], expect: /hello again/ },
  { about: '… and can be written', args: ['put', 'greeting', 'hello from the others'], expect: /^OK$/m },
  {
    about: 'Who is ill, and who has taken over',
    args: ['endpoint', 'health'],
    exitCode: 1,
    expect: /is healthy/,
  },
];

/** The steps that run after the killed member was restarted. */
export const recoverySteps: readonly Step[] = [
  { about: 'All are well again', args: ['endpoint', 'health'], expect: /(is healthy[^]*){3}/ },
  {
    about: 'The one that was away has what was written meanwhile',
    args: ['get', 'greeting', '--consistency', 's'],
    endpoint: '$RETURNED',
    expect: /hello from the others/,
  },
  {
    about: 'Leadership can be handed on as well',
    args: ['move-leader', '$FOLLOWER'],
    endpoint: '$LEADER',
    expect: /Leadership transferred/,
  },
  { about: 'Delete the key', args: ['del', 'greeting'], expect: /^1$/m },
];

/** The steps that run on the cluster restored from the backup. */
export const restoredSteps: readonly Step[] = [
  { about: 'In the cluster made of the backup the key is as it was', args: ['get', 'greeting'], expect: /hello again/ },
];
