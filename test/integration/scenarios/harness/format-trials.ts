/**
 * Command lines with their expected table and YAML output. formats.gate.test.ts tests all other commands with their help
 * examples.
 */
import { expect } from 'vitest';
import type { Series } from '../../../support/servers/binaries.ts';

const digits = expect.stringMatching(/^\d+$/);
const hex = expect.stringMatching(/^[\da-f]+$/);
const some = expect.stringMatching(/./);
const any = expect.any(String);
const number = expect.any(Number);
const header = expect.objectContaining({ revision: number });

/** The values that differ between clusters and between output formats. */
export interface Names {
  /** The output format, which is also a part of the names of keys, users and files. */
  readonly format: string;
  readonly tool: 'etcdctl' | 'etcdutl';
  readonly endpoint: string;
  readonly revision: bigint;
  readonly lease: string;
  readonly follower: string;
  readonly directory: string;
  /** A peer URL at which nothing listens. */
  readonly peerUrl: string;
}

export interface Trial {
  readonly line: string;
  /** An etcdutl command line to run first. */
  readonly setup?: string;
  readonly stdin?: string;
  /** Fields expected in the last YAML document. */
  readonly yaml: object;
  /** A row expected in the last table. */
  readonly row: readonly unknown[];
  /** 0 by default. */
  readonly exitCode?: number;
  /** True if the command runs until it is interrupted. */
  readonly holds?: boolean;
  readonly since?: Series;
}

const kvRow = (key: string, value: string): unknown[] => [key, value, digits, digits, digits, ''];

/** The trials by command name, in the order in which they run. */
export const etcdctlTrials = ({
  format,
  tool,
  endpoint,
  revision,
  lease,
  follower,
  directory,
  peerUrl,
}: Names): Readonly<Record<string, Trial>> => ({
  put: { line: `put a-${format} 1`, yaml: { header }, row: ['OK', digits] },
  get: {
    line: `get a-${format}`,
    yaml: { header, kvs: [{ key: `a-${format}`, value: '1', version: 1 }], count: 1 },
    row: kvRow(`a-${format}`, '1'),
  },
  txn: {
    line: 'txn',
    stdin: `value("a-${format}") = "1"\n\nput b-${format} "zwei\nLines"\nget b-${format}\n\n\n`,
    yaml: {
      succeeded: true,
      responses: [{}, { Response: { response_range: { kvs: [{ key: `b-${format}`, value: 'zwei\nLines' }] } } }],
    },
    row: kvRow(`b-${format}`, 'zwei'),
  },
  watch: {
    line: `watch a-${format} --rev ${revision} -- stop`,
    exitCode: 1,
    yaml: { Events: [{ type: 'PUT', kv: { key: `a-${format}`, value: '1' } }] },
    row: ['PUT', ...kvRow(`a-${format}`, '1')],
  },
  history: {
    line: `history a-${format}`,
    yaml: { Events: [{ type: 'PUT' }] },
    row: ['PUT', ...kvRow(`a-${format}`, '1')],
  },
  rollback: {
    line: `rollback a-${format} --to-rev ${revision} --dry-run`,
    yaml: { changes: [{ change: 'removed', key: `a-${format}` }] },
    row: ['0', digits, ''],
  },
  du: { line: `du a-${format}`, yaml: {}, row: [`a-${format}`, '1', '8 B'] },
  ls: { line: `ls a-${format}`, yaml: {}, row: [`a-${format}`, any] },
  top: { line: `top a-${format}`, yaml: [{}], row: [`a-${format}`, any] },
  import: {
    line: 'import',
    stdin: `{"etcdctl":1,"cluster_id":"1","revision":2,"keys":1}\n{"key":"i-${format}","value":"v"}\n{"end":1}\n`,
    yaml: { added: 1, replaced: 0, equal: 0, skipped: 0 },
    row: ['1', '0', '0', '0'],
  },
  'make-mirror': {
    line: `make-mirror ${endpoint} --once --prefix a-${format} --dest-prefix copy-${format}`,
    yaml: { changes: 1 },
    row: ['1'],
  },
  del: {
    line: `del i-${format} --prev-kv`,
    yaml: { deleted: 1, prev_kvs: [{ key: `i-${format}` }] },
    row: kvRow(`i-${format}`, 'v'),
  },
  compaction: { line: `compaction ${revision}`, yaml: { compacted_revision: number }, row: [digits] },
  'lease grant': { line: 'lease grant 500', yaml: { ID: digits, TTL: 500 }, row: [hex, '500s'] },
  'lease timetolive': {
    line: `lease timetolive ${lease} --keys`,
    yaml: { 'granted-ttl': 600, keys: null },
    row: [lease, '600s', some, ''],
  },
  'lease keep-alive': { line: `lease keep-alive ${lease} --once`, yaml: { TTL: 600 }, row: [lease, '600s'] },
  'lease list': { line: 'lease list', yaml: { leases: expect.arrayContaining([{ id: digits }]) }, row: [lease] },
  'lease revoke': { line: `lease revoke ${lease}`, yaml: { header }, row: [lease, 'revoked'] },
  lock: {
    line: `lock l-${format}`,
    holds: true,
    yaml: { kvs: [{ key: any }] },
    row: [expect.stringMatching(/^l-/), '', digits, digits, '1', hex],
  },
  elect: {
    line: `elect e-${format} me`,
    holds: true,
    yaml: { kvs: [{ value: 'me' }] },
    row: [expect.stringMatching(/^e-/), 'me', digits, digits, '1', hex],
  },
  'alarm list': { line: 'alarm list', yaml: {}, row: ['MEMBER ID', 'ALARM'] },
  'alarm disarm': { line: 'alarm disarm', yaml: {}, row: ['MEMBER ID', 'ALARM'] },
  'alarm resolve': {
    line: 'alarm resolve',
    yaml: { alarms: [], ok: true },
    row: ['MEMBER', 'ALARM', 'DISARMED', 'DB SIZE', 'USED OF QUOTA'],
  },
  defrag: {
    line: 'defrag',
    yaml: { members: [{ name: 'm1', result: 'done' }], ok: true },
    row: [endpoint, 'm1', 'done', some, some, some, some, ''],
  },
  // The disk and network checks would measure the machine that runs the tests.
  doctor: {
    line: 'doctor --skip=disk,network',
    yaml: { checks: expect.any(Array) },
    row: ['CHECK', 'LEVEL', 'MEMBERS', 'FINDING', 'FIX'],
  },
  'endpoint health': { line: 'endpoint health', yaml: [{ health: true }], row: [endpoint, 'true', some, ''] },
  'endpoint status': { line: 'endpoint status --columns name,errors', yaml: [{ name: 'm1' }], row: ['m1', ''] },
  'endpoint hashkv': { line: 'endpoint hashkv', yaml: [{ HashKV: { hash: number } }], row: [endpoint, digits, digits] },
  'member list': {
    line: 'member list',
    yaml: { members: expect.arrayContaining([expect.objectContaining({ name: 'm1' })]) },
    row: [hex, 'started', 'm1', some, some, 'false'],
  },
  'member add': {
    line: `member add new --learner --peer-urls ${peerUrl}`,
    yaml: { member: { isLearner: true } },
    row: ['ETCD_NAME', '"new"'],
  },
  // These run while the new learner does not answer. Otherwise the leader may lower the cluster version between them.
  'downgrade validate': {
    line: 'downgrade validate 3.6',
    since: '3.7',
    yaml: { version: '3.7' },
    row: ['possible', '3.7'],
  },
  'downgrade enable': { line: 'downgrade enable 3.6', since: '3.7', yaml: { version: '3.7' }, row: ['enabled', '3.7'] },
  'downgrade cancel': { line: 'downgrade cancel', since: '3.7', yaml: { version: '3.7' }, row: ['canceled', '3.7'] },
  'member update': {
    line: `member update ${peerUrl} --peer-urls ${peerUrl}0`,
    yaml: { header: {} },
    row: [hex, 'updated', hex],
  },
  'member remove': { line: `member remove ${peerUrl}0`, yaml: { header: {} }, row: [hex, 'removed', hex] },
  'member replace': {
    line: `member replace m1 --name new --peer-urls ${peerUrl} --dry-run`,
    yaml: { dry_run: true },
    row: [expect.stringMatching(/^remove/), expect.stringMatching(/^etcdctl member remove /), 'planned'],
  },
  'move-leader': { line: `move-leader ${follower}`, yaml: {}, row: [hex, hex] },
  'snapshot save': {
    line: `snapshot save ${directory}/${format}.db`,
    yaml: { path: `${directory}/${format}.db` },
    row: expect.arrayContaining([`${directory}/${format}.db`]),
  },
  'snapshot list': { line: `snapshot list ${directory}`, yaml: {}, row: ['AGE', 'SIZE', 'REVISION', 'STATE', 'FILE'] },
  'snapshot status': {
    line: `snapshot status ${directory}/${format}.db`,
    yaml: { revision: number, totalKey: number },
    row: [hex, digits, digits, some, any],
  },
  'snapshot verify': {
    line: `snapshot verify ${directory}/${format}.db`,
    yaml: {},
    row: ['true', 'matches', digits, digits, digits, '0'],
  },
  'snapshot ls': { line: `snapshot ls ${directory}/${format}.db`, yaml: {}, row: [`a-${format}`, '1', '8 B', digits] },
  'snapshot diff': {
    line: `snapshot diff ${directory}/${format}.db ${directory}/${format}.db`,
    yaml: {},
    row: ['CHANGE', 'KEY', 'OLD REVISION', 'OLD SIZE', 'NEW REVISION', 'NEW SIZE'],
  },
  'snapshot history': {
    line: `snapshot history ${directory}/${format}.db a-${format}`,
    yaml: { Events: [{ type: 'PUT' }] },
    row: ['PUT', ...kvRow(`a-${format}`, '1')],
  },
  'snapshot get': {
    line: `snapshot get ${directory}/${format}.db a-${format}`,
    yaml: { kvs: [{ key: `a-${format}`, value: '1' }] },
    row: kvRow(`a-${format}`, '1'),
  },
  'snapshot restore': {
    line: `snapshot restore ${directory}/${format}.db --as m1 --data-dir ${directory}/${format}${tool}`,
    yaml: {},
    row: ['m1', 'm1, m2, m3', digits, digits, hex, ''],
  },
  'role add': { line: `role add r-${format}`, yaml: { header }, row: [`r-${format}`, 'created'] },
  'role grant-permission': {
    line: `role grant-permission r-${format} read a --prefix`,
    yaml: { header },
    row: [`r-${format}`, 'updated'],
  },
  'role get': {
    line: `role get r-${format}`,
    yaml: { perm: [{ permType: 'READ', key: 'a', range_end: 'b' }] },
    row: [`r-${format}`, 'READ', 'a', 'b (prefix)'],
  },
  'role list': { line: 'role list', yaml: { roles: expect.arrayContaining([`r-${format}`]) }, row: [`r-${format}`] },
  'user add': { line: `user add u-${format}:pw`, yaml: { header }, row: [`u-${format}`, 'created'] },
  'user passwd': {
    line: `user passwd u-${format} --interactive=false`,
    stdin: 'pw2\n',
    yaml: { header },
    row: ['updated'],
  },
  'user grant-role': {
    line: `user grant-role u-${format} r-${format}`,
    yaml: { header },
    row: [`u-${format}`, `r-${format}`, 'granted'],
  },
  'user get': { line: `user get u-${format}`, yaml: { roles: [`r-${format}`] }, row: [`u-${format}`, `r-${format}`] },
  'user list': { line: 'user list', yaml: { users: expect.arrayContaining([`u-${format}`]) }, row: [`u-${format}`] },
  'user revoke-role': {
    line: `user revoke-role u-${format} r-${format}`,
    yaml: { header },
    row: [`u-${format}`, `r-${format}`, 'revoked'],
  },
  'role revoke-permission': {
    line: `role revoke-permission r-${format} a --prefix`,
    yaml: { header },
    row: [`r-${format}`, 'a', 'b (prefix)', 'revoked'],
  },
  'user delete': { line: `user delete u-${format}`, yaml: { header }, row: [`u-${format}`, 'deleted'] },
  'role delete': { line: `role delete r-${format}`, yaml: { header }, row: [`r-${format}`, 'deleted'] },
  'auth status': { line: 'auth status', since: '3.5', yaml: { header }, row: ['false', digits] },
  'auth enable': { line: 'auth enable', yaml: { enabled: true }, row: ['true'] },
  'auth disable': { line: 'auth disable --user root:pw', yaml: { enabled: false }, row: ['false'] },
  'context add': {
    line: `context add c-${format} --from flags`,
    yaml: { context: `c-${format}` },
    row: [`c-${format}`, endpoint],
  },
  'context ls': {
    line: 'context ls',
    yaml: { contexts: [{ name: any }] },
    row: ['', `c-${format}`, endpoint, 'false'],
  },
  'context use': { line: `context use c-${format}`, yaml: { current: `c-${format}` }, row: [`c-${format}`] },
  'context show': { line: `context show c-${format}`, yaml: { name: `c-${format}` }, row: ['name', `c-${format}`] },
  'context rm': { line: `context rm c-${format}`, yaml: { removed: `c-${format}` }, row: [`c-${format}`] },
  version: { line: 'version', yaml: { api_version: '3.7' }, row: [some, '3.7'] },
});

export function etcdutlTrials(names: Names): Readonly<Record<string, Trial>> {
  const alike = Object.entries(etcdctlTrials(names));
  const file = `${names.directory}/${names.format}.db`;
  const restored = `${names.directory}/${names.format}etcdutl`;
  return {
    ...Object.fromEntries(alike.filter(([name]) => /^(?:snapshot (?!save)|version)/.test(name))),
    inspect: {
      line: `inspect ${restored}`,
      yaml: { members: [{ starts: 'yes' }] },
      row: [restored, 'yes', 'true', any],
    },
    wal: { line: `wal ${restored}`, yaml: { index: 3, committed: true }, row: ['1', '1', 'true', '', any, any] },
    salvage: {
      line: `salvage ${file} --output ${file}.salvaged`,
      yaml: { verdict: 'exact' },
      row: ['exact', `${file}.salvaged`, digits, digits, 'off', ''],
    },
    compact: {
      setup: `snapshot restore ${file} --data-dir ${restored}-alone`,
      line: `compact ${restored}-alone --dry-run`,
      yaml: { dryRun: true },
      row: [`${restored}-alone`, digits, digits, some, some, 'none', 'true'],
    },
    hashkv: { line: `hashkv ${file}`, yaml: { hash: number }, row: [digits, digits, any] },
  };
}

/** Commands that have no trial and cannot be tested with a help example either, each with the reason. */
export const others: Readonly<Record<string, string>> = {
  browse: 'is interactive',
  'snapshot browse': 'is interactive',
  'check datascale': 'loads the cluster; its figures are tested in test/unit/cli/commands/check',
  'check perf': 'loads the cluster for a minute; its figures are tested in test/unit/cli/commands/check',
  'check v2store': 'prints the sentence of etcdutl 3.5',
  completion: 'prints a script for a shell',
  defrag: 'etcdutl only logs what it did',
  export: 'writes the format that import reads',
  help: 'prints text for people',
  'member promote': 'needs a learner that has caught up; its table is tested in test/unit/cli/printers/tables.test.ts',
  migrate: 'only logs what it did',
  options: 'prints text for people',
  sandbox: 'runs a command, which prints what it likes',
};
