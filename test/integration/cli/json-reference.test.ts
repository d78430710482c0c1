/** Compares what our own commands print with the tables of docs/reference/json.md, as a reader of that page would. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/embed/index.ts';
import { runCli, runOffline } from '../../support/cli.ts';
import type { FakeIoOptions } from '../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { wordsOf } from '../../support/words.ts';

interface Row {
  readonly type: string;
  readonly isRequired: boolean;
}

const page = readFileSync('docs/reference/json.md', 'utf8');

/** Returns a table's rows by their paths, together with the rows of the tables that it links to. */
function rowsOf(table: string, parent = ''): [string, Row][] {
  const text = new RegExp(`<!-- fields of ${table} -->.*?<!-- end -->`, 's').exec(page)?.[0] ?? '';
  return [...text.matchAll(/^\| `(.*?)(\?)?` \|(.*?)\|(.*)/gm)].flatMap(([, name = '', mark, cell = '', meaning]) => {
    const [path, type] = [parent + name, cell.trim()];
    const heading = /\[(.*?)\]/.exec(type || (meaning ?? ''))?.[1];
    const linked = heading && new RegExp(`^#+ ${heading}$.*?fields of (\\w+)`, 'ms').exec(page)?.[1];
    if (linked && type === '') return rowsOf(linked, path.slice(0, -1));
    const row: [string, Row] = [path, { type: type.replace(/\[.*\)/, 'object'), isRequired: mark === undefined }];
    return [row, ...(linked ? rowsOf(linked, `${path}${type.startsWith('list') ? '[]' : ''}.`) : [])];
  });
}

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function hasType(value: unknown, type: string): boolean {
  if (type.startsWith('list of ')) return Array.isArray(value) && value.every((item) => hasType(item, type.slice(8)));
  const matches: Readonly<Record<string, boolean>> = {
    [typeof value]: true,
    [`\`${JSON.stringify(value)}\``]: true,
    any: true,
    int64: Number.isInteger(value),
    base64: typeof value === 'string' && Buffer.from(value, 'base64').toString('base64') === value,
    object: isObject(value),
    map: isObject(value) && Object.values(value).every((each) => hasType(each, 'string or number')),
  };
  return type.split(/, | or /).some((name) => matches[name]);
}

function mismatches(value: unknown, rows: ReadonlyMap<string, Row>, parent = ''): string[] {
  const names = [...rows.keys()].flatMap((path) => (path.startsWith(parent) ? path.slice(parent.length) : []));
  // The page does not list the fields of a map, or of a message of etcd.
  if (names.length === 0 || !isObject(value)) return [];
  const absent = names.filter((name) => !name.includes('.') && rows.get(parent + name)?.isRequired && !(name in value));
  const printed = Object.entries(value).flatMap(([name, inner]: [string, unknown]) => {
    const path = parent + name;
    const type = rows.get(path)?.type;
    if (type === undefined) return `${path} is not on the page`;
    if (!hasType(inner, type)) return `${path} is not ${type}`;
    return Array.isArray(inner)
      ? inner.flatMap((item) => mismatches(item, rows, `${path}[].`))
      : mismatches(inner, rows, `${path}.`);
  });
  return [...absent.map((name) => `${parent}${name} is not printed`), ...printed];
}

let cluster: Awaited<ReturnType<typeof startCluster>>;
const folder = temporaryFolder('json-reference-');

async function run(line: string) {
  const [tool, ...args] = wordsOf(line.replaceAll('DIR', folder));
  const options: FakeIoOptions = {
    env: { HOME: folder, TMPDIR: folder, EDITOR: 'ed' },
    async runChild(command) {
      writeFileSync(command.at(-1) ?? '', 'edited');
      return { kind: 'exited', code: 0 };
    },
  };
  if (tool === 'etcdutl') return runOffline(tool, args, options);
  const endpoints = tool === 'offline' ? [] : [`--endpoints=${cluster.endpoints.join()}`];
  return runCli([...endpoints, ...args], openClient, options);
}

beforeAll(async () => {
  mkdirSync(join(folder, 'backups'));
  writeFileSync(join(folder, 'backups', 'notes.txt'), 'not a backup');
  writeFileSync(join(folder, 'keys.json'), '{"/imported":"1"}');
  cluster = await startCluster({ data: { '/app/a': '1', '/app/db/host': '{"a":1}', '/app/gone': '2' } });
  for (const line of [
    'etcdctl snapshot save DIR/old.db',
    'etcdctl snapshot save --dir DIR/backups',
    'etcdctl put /app/a 2',
    'etcdctl put /app/new 3',
    'etcdctl del /app/gone',
    'etcdctl snapshot save DIR/new.db',
    'etcdutl snapshot restore DIR/new.db --data-dir DIR/data',
    'etcdctl context add dev --insecure-skip-tls-verify',
  ]) {
    const { code, err } = await run(line);
    if (code !== 0) throw new Error(`${line}: ${err}`);
  }
});

afterAll(() => cluster.stop());

it.each([
  ['etcdctl ls /app/', 'LsJson'],
  ['etcdctl grep .', 'GrepJson'],
  ['etcdutl snapshot grep DIR/new.db .', 'GrepJson'],
  ['etcdctl grep -c .', 'GrepCountJson'],
  ['etcdutl snapshot ls DIR/new.db /app/', 'LsJson'],
  ['etcdutl snapshot du DIR/new.db', 'LsJson'],
  ['etcdctl du --history', 'UsageJson'],
  ['etcdctl du --by=namespace', 'UsageJson'],
  ['etcdctl du --by=kind', 'UsageJson'],
  ['etcdctl top', 'UsageJson'],
  ['etcdctl top --by=versions', 'UsageJson'],
  ['etcdctl top --by=writes --group-by=key,prefix,kind,namespace,manager', 'WritesJson'],
  ['etcdutl snapshot diff DIR/old.db DIR/new.db', 'DiffJson'],
  ['etcdutl snapshot diff DIR/old.db DIR/new.db --decode', 'DecodedDiffJson'],
  ['etcdctl get /app/ --prefix --decode', 'DecodedGetJson'],
  ['etcdctl get /app/ --prefix --decode --keys-only', 'DecodedGetJson'],
  ['etcdctl history /app/ --prefix --diff --decode', 'DecodedWatchJson'],
  ['etcdctl rollback /app/ --prefix --from DIR/old.db --dry-run', 'RollbackJson'],
  ['etcdctl import DIR/keys.json --dry-run', 'ImportJson'],
  ['etcdctl cp /app/a /copy', 'CopyJson'],
  ['etcdctl mv /app/a /moved --dry-run', 'CopyJson'],
  ['etcdctl edit /app/new', 'EditJson'],
  ['etcdctl doctor --objects --upgrade-to=3.7', 'DoctorJson'],
  ['etcdctl defrag', 'DefragJson'],
  ['etcdctl alarm resolve', 'ResolveJson'],
  ['etcdctl snapshot save --dir DIR/backups', 'SavedJson'],
  ['offline snapshot list DIR/backups', 'SnapshotListJson'],
  ['etcdutl snapshot verify DIR/new.db', 'VerifyJson'],
  ['etcdutl snapshot verify DIR/backups', 'BackupCheckJson'],
  ['etcdutl snapshot restore DIR/new.db --as m1 --data-dir DIR/restored', 'RestoreJson'],
  ['etcdutl inspect DIR/data', 'InspectJson'],
  ['etcdutl inspect DIR/data --upgrade-to=3.7', 'InspectJson'],
  ['etcdutl wal DIR/data', 'WalJson'],
  ['etcdutl salvage DIR/data --output DIR/salvaged.db', 'SalvageJson'],
  ['etcdutl compact DIR/data --dry-run', 'CompactJson'],
  ['offline context show dev', 'ContextJson'],
  ['offline context ls', 'ContextListJson'],
])('`%s` prints the fields and types of the table %s', async (line, table) => {
  const { out, err } = await run(`${line} -w json`);
  expect(out, err).toMatch(/^\[?\{/);
  const rows = new Map(rowsOf(table));
  expect(rows.size).toBeGreaterThan(0);
  const documents = out
    .trimEnd()
    .split('\n')
    .flatMap((text): unknown => JSON.parse(text));
  expect(documents.flatMap((document) => mismatches(document, rows))).toEqual([]);
});

it('the comparison with the page finds an unlisted field, a wrong type and a missing field', () => {
  const wrong = { members: [{ endpoint: 'a', result: 'lost', colour: 'red' }] };
  expect(mismatches(wrong, new Map(rowsOf('DefragJson')))).toEqual([
    'ok is not printed',
    expect.stringMatching(/^members\[\]\.result is not `"done"`/),
    'members[].colour is not on the page',
  ]);
});
