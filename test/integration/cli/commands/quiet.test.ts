/**
 * A command that succeeds must write nothing to stderr unless stderr is a terminal. cron sends mail about any such
 * output, and scripts treat it as a failure. All commands of both tools are tested, with the variables that CI systems
 * and runbooks typically set.
 */
import { symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { startCluster, type Cluster } from '../../../../src/embed/index.ts';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { unlistedExamples } from '../../../support/command-tree.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const stopped = (line: string): string => `timeout 2 ${line}; [ $? = 124 ]`;
/** Stops a command after its first output, because a signal makes `lock` and `elect` fail while they still wait. */
const released = (line: string): string =>
  `{ : >held; ${line} >held & while [ ! -s held ] && kill -0 $!; do sleep 0.05; done
  kill $! && wait $! && cat held; }`;
const CONTEXTS = 'XDG_CONFIG_HOME=$PWD/config';
const UNSTARTED = '$($E member list | grep unstarted | cut -d, -f1)';

/**
 * The command lines to test, by command name, in the order in which they run. `$E` is etcdctl with flags that repeat
 * the variables.
 */
const ETCDCTL: Readonly<Record<string, string>> = {
  'member promote': '$E member promote $LEARNER',
  put: '$E put a 1; echo value | $E put b',
  get: '$E get a; $E get nothing',
  du: '$E du; $E du --by kind --history',
  ls: '$E ls; $E ls --tree',
  top: '$E top; $E top --by versions',
  export: '$E export >keys.jsonl',
  import: '$E import keys.jsonl --if-exists skip',
  mv: '$E put m 1; $E mv m n; $E del n --if-value=1',
  edit: '$E put e 1; EDITOR="sed -i s/1/2/" $E edit e; $E del "e*" --glob',
  del: '$E del a c',
  txn: 'printf "\\nput a 1\\ndel b c\\n\\n\\n" | $E txn',
  history: '$E history a',
  // This runs before the compaction, because a compacted history is reported on stderr.
  'snapshot history': '$E snapshot save whole.db; etcdctl snapshot history whole.db a',
  rollback: '$E rollback b --to-rev 3 --yes',
  compaction: '$E compaction 2',
  watch: stopped('$E watch a --rev 3'),
  'lease grant': '$E lease grant 100',
  'lease timetolive': '$E lease timetolive 99',
  'lease keep-alive': '$E lease keep-alive 99',
  'lease revoke': '$E lease revoke $($E lease list | tail -1)',
  'alarm disarm': '$E alarm disarm',
  'alarm resolve': '$E alarm resolve',
  // This runs before defrag, which also moves leadership.
  'move-leader': '$E move-leader $LEARNER',
  defrag: '$E defrag --cluster',
  doctor: '$E doctor --skip=disk,load,network',
  'downgrade validate': '$E downgrade validate 3.6',
  'downgrade enable': '$E downgrade enable 3.6',
  'downgrade cancel': '$E downgrade cancel',
  'endpoint health': '$E endpoint health --cluster',
  'endpoint status': '$E endpoint status --cluster -w table',
  'endpoint hashkv': '$E endpoint hashkv --cluster',
  'member list': '$E member list -w table',
  'member add': '$E member add new --learner --peer-urls http://127.0.0.1:9',
  'member update': `$E member update ${UNSTARTED} --peer-urls http://127.0.0.1:8`,
  'member remove': `$E member remove ${UNSTARTED}`,
  'member replace': '$E member replace $LEARNER --peer-urls http://127.0.0.1:9 --name new --dry-run',
  'snapshot save': '$E snapshot save saved.db; $E snapshot save - >piped.db; $E snapshot save --dir .',
  'snapshot list': 'etcdctl snapshot list .',
  'snapshot diff': 'etcdctl snapshot diff saved.db piped.db',
  'snapshot get': 'etcdctl snapshot get saved.db a',
  elect: `${released('$E elect e value')} && ${stopped('$E elect -l e')}`,
  lock: `${released('$E lock l')} && $E lock --ttl 0 l true`,
  'make-mirror': stopped('$E make-mirror $EP --prefix a --dest-prefix copy/'),
  'role add': '$E role add r',
  'role grant-permission': '$E role grant-permission r read a b',
  'role get': '$E role get r',
  'role list': '$E role list',
  'role revoke-permission': '$E role revoke-permission r a b',
  'user add': 'echo password | $E user add u --interactive=false',
  'user passwd': 'echo other | $E user passwd u --interactive=false',
  'user grant-role': '$E user grant-role u r',
  'user get': '$E user get u --detail',
  'user list': '$E user list',
  'user revoke-role': '$E user revoke-role u r',
  'user delete': '$E user delete u',
  'role delete': '$E role delete r',
  'auth status': '$E auth status',
  'auth enable': '$E user add root:pw; $E auth enable',
  'auth disable': '$E auth disable --user root:pw',
  // With a password in a variable, `context add` says that it has not stored the password.
  'context add': `${CONTEXTS} env -u ETCDCTL_USER etcdctl context add here --from flags --endpoints $EP`,
  'context ls': `${CONTEXTS} etcdctl context ls`,
  'context use': `${CONTEXTS} etcdctl context use here`,
  'context show': `${CONTEXTS} etcdctl context show`,
  'context rm': `${CONTEXTS} etcdctl context rm here`,
  completion: 'etcdctl completion bash',
  sandbox: 'etcdctl sandbox -- true',
};

const ETCDUTL: Readonly<Record<string, string>> = {
  'snapshot list': 'etcdutl snapshot list .',
  'snapshot diff': 'etcdutl snapshot diff saved.db saved.db',
  'snapshot get': 'etcdutl snapshot get saved.db a',
  'snapshot history': 'etcdutl snapshot history whole.db a',
  salvage: 'etcdutl salvage whole.db --output salvaged.db',
  inspect: 'etcdutl snapshot restore whole.db --data-dir whole 2>/dev/null; etcdutl inspect whole',
  wal: 'etcdutl wal whole',
  'check v2store': 'etcdutl check v2store --data-dir whole',
  backup: 'etcdutl backup --data-dir whole --backup-dir copied --with-v3',
  compact: 'etcdutl compact whole',
  completion: 'etcdutl completion bash',
};

/** Commands that change a data directory log their steps to stderr, as Go's etcdutl does. */
const LOGGING: Readonly<Record<string, readonly [line: string, logged: string]>> = {
  'snapshot restore': [
    'etcdutl snapshot restore whole.db --data-dir new --initial-cluster default=http://localhost:2380',
    'restored snapshot',
  ],
  defrag: ['etcdutl defrag --data-dir new', 'finished defragmenting directory'],
  migrate: ['etcdutl migrate --data-dir new --target-version 3.6', 'updated storage version'],
};

/** These commands generate load for a minute each, so they are left to the parity suite. */
const SLOW = ['check datascale', 'check perf'];

const INTERACTIVE = ['browse', 'snapshot browse'];

const LISTED = [
  [etcdctlTree, [...Object.keys(ETCDCTL), ...SLOW, ...INTERACTIVE, 'snapshot restore']],
  [etcdutlTree, [...Object.keys(ETCDUTL), ...Object.keys(LOGGING), ...INTERACTIVE]],
] as const;

/** Every other command is tried with an example from its help. */
const examples: string[] = [];
for (const [tree, listed] of LISTED) {
  const unlisted = await unlistedExamples(tree, (name) => listed.includes(name));
  examples.push(...unlisted.map(({ line }) => `${tree === etcdctlTree ? '$E' : 'etcdutl'} ${line}`));
}

describe('a command that succeeds, without a terminal', () => {
  const folder = temporaryFolder('quiet-');
  let cluster: Cluster;
  let env: Record<string, string>;

  beforeAll(async () => {
    cluster = await startCluster();
    const learner = await cluster.addLearner();
    for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(subject(tool), join(folder, tool));
    const endpoint = cluster.endpoints[0] ?? '';
    env = {
      PATH: [folder, dirname(process.execPath), process.env['PATH'] ?? ''].join(delimiter),
      EP: endpoint,
      E: `etcdctl --endpoints=${endpoint} --command-timeout=20s`,
      LEARNER: learner.id.toString(16),
      ETCDCTL_API: '3',
      ETCDCTL_ENDPOINTS: endpoint,
      ETCDCTL_COMMAND_TIMEOUT: '10s',
      ETCDCTL_DIAL_TIMEOUT: '5',
      ETCDCTL_USER: 'nobody:pw',
      ETCDCTL_OTHER: 'x',
      FORCE_COLOR: '1',
      CLICOLOR_FORCE: '1',
      NODE_TLS_REJECT_UNAUTHORIZED: '0',
    };
  });

  afterAll(() => cluster.stop());

  const shell = async (line: string): Promise<{ exitCode: number; out: string; err: string }> => {
    const { exitCode, stdout, stderr } = await run({ argv: ['sh', '-c', line], cwd: folder, env, timeoutMs: 60_000 });
    return { exitCode, out: stdout.toString(), err: stderr.toString() };
  };

  const PREPARE_EXAMPLES = '$E put /app/config on; $E snapshot save backup.db';

  it.each([...Object.values(ETCDCTL), ...Object.values(ETCDUTL), PREPARE_EXAMPLES, ...examples])(
    'a successful command writes nothing to stderr without a terminal: %s',
    async (line) => {
      const { exitCode, out, err } = await shell(line);
      expect({ exitCode, err }).toEqual({ exitCode: 0, err: '' });
      expect(out).not.toContain('\u001b');
    },
  );

  it.each(Object.values(LOGGING))(
    'a command that changes a data directory logs what it did: %s',
    async (line, logged) => {
      const { exitCode, err } = await shell(line);
      expect({ exitCode, err }).toEqual({ exitCode: 0, err: expect.stringContaining(`\tinfo\t${logged}\t`) });
      expect(err).toMatch(/^(\S+\tinfo\t.*\n)+$/);
    },
  );

  it('a command that fails in a script prints its suppressed warnings before the error', async () => {
    const { exitCode, err } = await shell('$E lease revoke 99');
    expect(exitCode).toBe(1);
    expect(err).toMatch(
      /^Warning: ETCDCTL_COMMAND_TIMEOUT is ignored: --command-timeout was given\nWarning: .*\nError: /s,
    );
  });
});
