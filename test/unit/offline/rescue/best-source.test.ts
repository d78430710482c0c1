/** Without a quorum, the steps of `inspect` and `salvage` lead to the member with the best data. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { runOffline } from '../../../support/cli.ts';
import { printedCommands } from '../../../support/printed-commands.ts';
import { useScratch } from '../../../support/offline/scratch.ts';
import { Log, put, WAL } from '../../../support/offline/rescue-fixture.ts';

const scratch = useScratch();
const etcdutl = (...args: string[]) => runOffline('etcdutl', args);
const MANY = Array.from({ length: 300 }, (_, i) => put(`key${i}`));
let count = 0;

/** Returns the data directory of m1 in a cluster of three. Its log cannot replace its database. */
async function ofThree(): Promise<string> {
  const name = `member-${count++}`;
  const log = new Log({ members: 3n })
    .restored()
    .add(...MANY)
    .commit();
  scratch.put(join(name, 'member/wal', basename(WAL)), log.bytes());
  scratch.put(join(name, 'member/snap/db'), await log.database());
  return scratch.path(name);
}

async function damagedOfThree(): Promise<string> {
  const directory = await ofThree();
  const path = join(directory, 'member/snap/db');
  const bytes = readFileSync(path);
  const page = Math.floor(bytes.indexOf('key150') / 4096) * 4096;
  writeFileSync(path, bytes.fill(0, page, page + 4096));
  return directory;
}

it('inspect and salvage send the operator to the other members before they offer a damaged copy', async () => {
  const directory = await damagedOfThree();
  const search = String.raw`hosts of m2, m3, .*an intact member.*highest term.*\(here: term 2, entry 303\)`;
  expect((await etcdutl('inspect', directory)).out).toMatch(
    new RegExp(`start the members.*\n.*lost for good.*${search}.*\n.*only if no member is intact: .*etcdutl salvage`),
  );
  expect((await etcdutl('salvage', directory, `--output=${scratch.path('damaged.db')}`)).out).toMatch(
    new RegExp(`${search}.*\n.*go on with this snapshot only if[^]*are off[^]*snapshot restore`),
  );
});

it('salvage of an intact member offers a restore without the other hosts, and no search for a better copy', async () => {
  const { out } = await etcdutl('salvage', await ofThree(), `--output=${scratch.path('survivor.db')}`);
  expect(out).not.toContain('better data');
  expect(out).toMatch(/are off[^]*hosts are gone.* --as=m1 .* --peer=m2= --peer=m3= --replace\n.*otherwise/);
});

it('inspect leads to the intact directory, although a damaged directory has the same index', async () => {
  const [damaged, intact] = [await damagedOfThree(), await ofThree()];
  const { out } = await etcdutl('inspect', damaged, intact);
  expect(out).toContain(`furthest: ${damaged} (damaged), ${intact}\n`);
  expect(printedCommands(out).find((command) => command.includes(' salvage '))).toBe(
    `etcdutl salvage '${intact}' --all-entries --output=intact.db`,
  );
});
