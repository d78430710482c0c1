import { etcdutl, formatSize, nodeFiles } from '../../../base/index.ts';
import type { Verification } from '../../../offline/snapshot/index.ts';
import { factTable, fieldOf, type Report } from '../../printers/report.ts';
import { structOf } from '../../printers/shapes/struct.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { progressBar } from '../../io/progress.ts';
import { only } from '../../shared/arguments.ts';
import { lockFlags } from './lock-flags.ts';
import { hintsFor, type SourceOptions, withSource } from './source.ts';

async function run(context: Context, options: SourceOptions): Promise<void> {
  const { verifySnapshot } = await import('../../../offline/snapshot/verify/verify.ts');
  const bar = progressBar(context.io, 'verifying', formatSize);
  const result = await withSource(context, options, async (path, signal) => {
    try {
      return await verifySnapshot(path, {
        signal,
        onProgress: ({ doneBytes, totalBytes }) => bar.update(doneBytes, totalBytes),
      });
    } finally {
      bar.clear();
    }
  });
  context.print.report(verificationReport(result));
  if (nodeFiles.stat(options.path)?.kind === 'directory') {
    context.note(
      `Only the database was checked, not the write-ahead log or the .snap files. To check all: ${etcdutl`inspect ${options.path}`}`,
    );
  }
  if (!result.isSound) throw await damaged(options.path, result);
}

export function verificationReport(verification: Verification): Report {
  const { isSound: sound, digest, pages, records, leases, problemCount, problems } = verification;
  const facts = { sound, digest, pages, records, leases };
  const summary = [digestTexts[digest], some(pages, 'page'), some(records, 'record'), some(leases, 'lease')];
  const left = problemCount - problems.length;
  return {
    lines: () => [
      `${sound ? 'sound' : 'damaged'}: ${[...summary, some(problemCount, 'problem')].join(', ')}`,
      ...problems,
      ...(left > 0 ? [`and ${left} more`] : []),
    ],
    shape: () => structOf({ ...facts, problemCount, problems }),
    table: () => [
      factTable({ ...facts, problems: problemCount }),
      ...(problems.length > 0 ? [{ head: ['PROBLEM'], rows: problems.map((problem) => [problem]), texts: [] }] : []),
    ],
    fields(page) {
      for (const [name, value] of Object.entries({ ...facts, problems: problemCount }))
        page.field(fieldOf({ name }), value);
      for (const problem of problems) page.quoted('Problem', problem);
    },
  };
}

const digestTexts = { matches: 'digest matches', differs: 'digest differs', absent: 'no digest' } as const;

const some = (count: number, thing: string): string => `${count} ${thing}${count === 1 ? '' : 's'}`;

async function damaged(path: string, { digest, problemCount }: Verification): Promise<CliError> {
  const { BboltError } = await import('../../../offline/snapshot/index.ts');
  const what = [
    ...(digest === 'differs' ? ['its digest differs'] : []),
    ...(problemCount > 0 ? [`${problemCount} problem${problemCount > 1 ? 's' : ''} found`] : []),
  ];
  return new CliError(ExitCode.Error, `${path} is damaged: ${what.join(', ')}`, {
    details: await hintsFor(new BboltError('corrupt', path), path),
  });
}

export const command = defineCommand({
  usage: '<filename|data-dir>',
  long: `Check a snapshot or database for damage: its hash, every page, every key, value and lease.
The exit code is 1 if there is any. It reads a file, the database of a data directory, or with - a snapshot from stdin.
It does not read the write-ahead log: etcdutl inspect does.`,
  examples: ['etcdutl snapshot verify backup.db'],
  flags: lockFlags,
  offline: true,
  prints: () => ['report', 'fields'],
  options: ({ timeout }, invocation) => ({
    path: only(invocation, 'snapshot verify requires exactly one argument'),
    timeout,
  }),
  run,
});
