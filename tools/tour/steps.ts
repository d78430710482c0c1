/** One command of the tour. */
export interface Step {
  /** The caption before the command. A step without a caption continues the step before it. */
  readonly about?: string;
  /** The arguments of etcdctl, separated by spaces. */
  readonly line: string;
  /** The expected exit code. Default: 0. */
  readonly exitCode?: number;
  /** A pattern that the output must match. */
  readonly expect: RegExp;
  /** The command runs until it is interrupted, which the tour does once the output matches. */
  readonly isEndless?: boolean;
  /** The command has a layout for terminals. The tour shows that layout even if its own output is piped. */
  readonly usesTerminal?: boolean;
}

export const contextStep: Step = {
  about: 'ETCDCTL_* variables hold its addresses and certificates. Give them a name.',
  line: 'context add tour',
  expect: /tour/,
};

export const everydaySteps: readonly Step[] = [
  { about: 'Write two keys, and read them by their prefix.', line: 'put /app/host db1', expect: /^OK$/m },
  { line: 'put /app/port 5432', expect: /^OK$/m },
  { line: 'get /app/ --prefix', expect: /db1\n\/app\/port\n5432/ },
  {
    about: 'Watch a key, beginning with its first change.',
    line: 'watch /app/host --rev=1',
    expect: /PUT\n\/app\/host\ndb1\n/,
    isEndless: true,
  },
  {
    about: 'List the members, and check their health.',
    line: 'member list',
    expect: /(started[^]*){3}/,
  },
  { line: 'endpoint health -w table', expect: /(true[^]*){3}/ },
  { about: 'Save a backup of the whole cluster.', line: 'snapshot save backup.db', expect: /Snapshot saved/ },
  { about: 'Now make a mistake: delete all keys of the application.', line: 'del /app/ --prefix', expect: /^2$/m },
  {
    about: 'Find the revision of the mistake, and undo it. That needs no backup.',
    line: 'history /app/host --limit=1',
    expect: /^revision 4: DELETE/,
  },
  { line: 'rollback --undo-rev=4 --yes', expect: /2 to create[^]*rolled back/ },
];

/** @param killed the name of the member that was the leader */
export const stepsAfterKill = (killed: string): Step[] => [
  { line: 'get /app/host', expect: /^db1$/m },
  {
    about: 'Ask doctor what is wrong, and what to do about it.',
    line: 'doctor --only=members,leader',
    exitCode: 1,
    expect: new RegExp(`quorum.*${killed} `),
    usesTerminal: true,
  },
];
