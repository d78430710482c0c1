import { concatBytes, quote } from '../../base/index.ts';
import type { ImportReport } from '../printers/import-report.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { badArgs, CliError } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { bool, string } from '../flags/index.ts';
import { progressBar } from '../progress.ts';
import type { Entry } from './export/format.ts';
import type { Finding, Preview } from './import/preview.ts';
import { keyBytes } from './ranges.ts';

const policies = ['fail', 'skip', 'replace'] as const;
type Policy = (typeof policies)[number];

interface Options {
  /** `-` for stdin. */
  readonly path: string;
  readonly fromPrefix: Uint8Array;
  readonly toPrefix: Uint8Array;
  readonly ifExists: Policy;
  readonly dryRun: boolean;
  readonly resume: boolean;
}

/** Reads the keys to import from the start. */
type Entries = () => AsyncIterable<Entry>;

async function run(context: Context, options: Options): Promise<void> {
  const { openInput } = await import('./import/input.ts');
  const { readExport } = await import('./import/read-export.ts');
  const { preview } = await import('./import/preview.ts');
  const chunks = await openInput(context.io, options.path);
  const entries: Entries = () => renamed(readExport(chunks), options);
  await checkKeys(entries(), options);
  const client = await context.client();
  const before = await preview(context, client, entries());
  const report = reportOf(before.findings, options);
  const refusal = options.ifExists === 'fail' ? existing(before.findings, options) : undefined;
  if (options.dryRun) context.print.imported(report);
  if (refusal !== undefined) throw refusal;
  if (options.dryRun) return;
  await writeChosen(context, options, { entries, before });
  context.print.imported(report);
}

/** Yields the keys with the prefix to import, under their new names. */
async function* renamed(
  entries: AsyncIterable<Entry>,
  { fromPrefix, toPrefix }: Pick<Options, 'fromPrefix' | 'toPrefix'>,
): AsyncGenerator<Entry, undefined> {
  for await (const entry of entries) {
    if (!Buffer.from(entry.key).subarray(0, fromPrefix.length).equals(fromPrefix)) continue;
    const key = concatBytes([toPrefix, entry.key.subarray(fromPrefix.length)]);
    if (key.length === 0) {
      throw new CliError(ExitCode.Error, `the key ${quote(entry.key)} has no name left: nothing was imported`, {
        details: ['hint: give --to-prefix'],
      });
    }
    yield { ...entry, key };
  }
}

/** Reads the whole export once, so that a damaged one is refused before anything is sent. */
async function checkKeys(entries: AsyncIterable<Entry>, { fromPrefix }: Options): Promise<void> {
  const seen = new Set<string>();
  for await (const { key } of entries) {
    const text = Buffer.from(key).toString('latin1');
    if (seen.has(text)) throw new CliError(ExitCode.Error, `the export has ${quote(key)} twice: nothing was imported`);
    seen.add(text);
  }
  if (seen.size === 0 && fromPrefix.length > 0) {
    throw new CliError(ExitCode.Error, `no key of the export begins with ${quote(fromPrefix)}`);
  }
}

function reportOf(findings: readonly Finding[], { dryRun, ifExists }: Options): ImportReport {
  const count = (wanted: Finding): number => findings.filter((finding) => finding === wanted).length;
  const differing = count('differs');
  const isSkipped = ifExists === 'skip';
  return {
    isDryRun: dryRun,
    added: count('new'),
    replaced: isSkipped ? 0 : differing,
    equal: count('equal'),
    skipped: isSkipped ? differing : 0,
  };
}

/** Returns why `--if-exists=fail` does not import. With --resume, keys that are equal are no obstacle. */
function existing(findings: readonly Finding[], { resume }: Options): CliError | undefined {
  const isObstacle = (finding: Finding): boolean => finding === 'differs' || (finding === 'equal' && !resume);
  const count = findings.filter(isObstacle).length;
  if (count === 0) return undefined;
  const values = resume ? ' with other values' : '';
  const hint = resume ? '' : '; --resume goes on with an import that was interrupted';
  return new CliError(ExitCode.Error, `${count} of the ${findings.length} keys exist${values}: nothing was imported`, {
    details: [`hint: --if-exists=skip leaves them as they are, --if-exists=replace replaces them${hint}`],
  });
}

async function writeChosen(
  context: Context,
  { ifExists }: Options,
  { entries, before: { findings, revision } }: { readonly entries: Entries; readonly before: Preview },
): Promise<void> {
  const { write } = await import('./import/write.ts');
  const isChosen = (finding: Finding | undefined): boolean =>
    finding === 'new' || (finding === 'differs' && ifExists === 'replace');
  const total = findings.filter(isChosen).length;
  const chosen = async function* chosen(): AsyncGenerator<Entry, undefined> {
    let at = 0;
    for await (const entry of entries()) if (isChosen(findings[at++])) yield entry;
  };
  const bar = progressBar(context.io, 'keys');
  let done = 0;
  const written = (keys: number): void => {
    done += keys;
    bar.update(done, total);
  };
  try {
    await write(context, await context.client(), chosen(), { revision, written });
  } catch (error) {
    bar.clear();
    context.note(`${done} of ${total} keys were imported; the same command with --resume goes on from there`);
    throw error;
  } finally {
    bar.clear();
  }
}

export const command = defineCommand({
  usage: '[options] [file]',
  long: `Write the keys of an export, from a file or stdin. The whole export is checked and compared with the store before
anything is written, and no change that somebody else makes meanwhile is lost.`,
  flags: {
    fromPrefix: string('', 'import only the keys that begin with this'),
    toPrefix: string('', 'put this in the place of --from-prefix (the same by default)'),
    ifExists: string('fail', 'what to do if keys exist: fail, skip or replace', { values: policies }),
    dryRun: bool(false, 'print how many keys are new (+), differ (~) and are equal (=), and write nothing'),
    resume: bool(false, 'go on with an import that was interrupted: leave out keys that are equal'),
  },
  mutatesCluster: ({ dryRun }) => !dryRun,
  prints: () => ['imported'],
  options: (flags, { args, given }): Options => {
    const [path = '-', ...more] = args;
    if (more.length > 0) throw badArgs('import takes one file as argument, or reads stdin');
    const ifExists = policies.find((name) => name === flags.ifExists);
    if (ifExists === undefined)
      throw badArgs(`unknown --if-exists "${flags.ifExists}": there are ${policies.join(', ')}`);
    return {
      path,
      fromPrefix: keyBytes(flags.fromPrefix),
      toPrefix: keyBytes(given.has('toPrefix') ? flags.toPrefix : flags.fromPrefix),
      ifExists,
      dryRun: flags.dryRun,
      resume: flags.resume,
    };
  },
  run,
});
