import { formatSize, printable } from '../../../base/index.ts';
import type { RestoredMember, Verification } from '../../../offline/snapshot/index.ts';
import type { Printer, PrinterOptions } from '../printer.ts';
import type { Rows } from '../rows.ts';
import { printTo, type Sink } from '../sink.ts';
import { keptRows } from '../saved-snapshot.ts';
import { offlineHashRows, snapshotRows } from '../snapshot-rows.ts';
import { changedKey, changeKind, changeMarks, keyText } from '../stored.ts';

type Methods =
  | `snapshot${'Saved' | 'Files' | 'Status' | 'Verify' | 'Restore' | 'Diff' | 'List' | 'Usage'}`
  | 'offlineHashKv';

export function snapshotPrinter(options: PrinterOptions): Pick<Printer, Methods> {
  const { out, hex } = options;
  const print = printTo(out);
  const sayRows = ({ rows }: Rows): void => rows.forEach((row) => out.write(`${row.join(', ')}\n`));
  /** Writes a name and a newline. Files and pipes get its raw bytes, unless `--hex` is set. */
  const name = (sink: Sink, bytes: Uint8Array): void =>
    hex || options.columns !== undefined ? sink.text(`${keyText(bytes, hex)}\n`) : sink.line(bytes);
  return {
    snapshotSaved: ({ path }) => out.write(`${path}\n`),
    snapshotFiles: (list) => sayRows(keptRows(list)),
    snapshotStatus: (status) => sayRows(snapshotRows(status)),
    offlineHashKv: (hash) => sayRows(offlineHashRows(hash)),
    snapshotVerify: (verification) => print((sink) => sink.text(verificationText(verification))),
    snapshotRestore: (restored, nextSteps) => out.write([restoredText(restored), ...nextSteps, ''].join('\n')),
    snapshotDiff: (changes) =>
      print((sink) => {
        for (const change of changes) {
          sink.text(`${changeMarks[changeKind(change)]} `);
          name(sink, changedKey(change));
        }
      }),
    snapshotList: (groups) =>
      print((sink) => {
        for (const group of groups) name(sink, group.name);
      }),
    snapshotUsage: (groups) =>
      print((sink) => {
        for (const { name: bytes, keys, bytes: size } of groups) {
          sink.text(`${formatSize(size)}, ${keys}, `);
          if (bytes.length === 0) sink.text('total\n');
          else name(sink, bytes);
        }
      }),
  };
}

function restoredText({ name, members, revision, revisionNow }: RestoredMember): string {
  const names = members.map((member) => printable(member.name)).join(', ');
  const now = revisionNow === revision ? '' : ` (now ${revisionNow})`;
  return `restored ${printable(name)} of ${names} from revision ${revision}${now}`;
}

const digestTexts = { matches: 'digest matches', differs: 'digest differs', absent: 'no digest' } as const;

function verificationText({ isSound, digest, pages, records, leases, problemCount, problems }: Verification): string {
  const facts = [digestTexts[digest], some(pages, 'page'), some(records, 'record'), some(leases, 'lease')];
  const left = problemCount - problems.length;
  const lines = [
    `${isSound ? 'sound' : 'damaged'}: ${[...facts, some(problemCount, 'problem')].join(', ')}`,
    ...problems,
    ...(left > 0 ? [`and ${left} more`] : []),
  ];
  return `${lines.join('\n')}\n`;
}

const some = (count: number, thing: string): string => `${count} ${thing}${count === 1 ? '' : 's'}`;
