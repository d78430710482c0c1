/** Runs doctor once on each kind of evidence after a step, and judges the reports. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Tally } from './tally.ts';
import type { Checkpoint, Truth } from './truth.ts';
import { describeFaults, judge, judgeBetween, linesOf, type Report, type View } from './verdict.ts';

export interface JudgedNode {
  /** @param stdin the lines for `--log=-` */
  doctor(view: View, flags: readonly string[], stdin: string | undefined): Promise<Report>;
  /** The truth at this moment. Time alone can change it. */
  truthNow(): Promise<Truth>;
}

function flagsOf({ truth }: Checkpoint, view: View): string[] {
  if (view !== 'local' && view !== 'endpoints') return ['-w=json', '--log=-'];
  // A healthy member must not time out on a busy machine, and a broken member should not be waited for.
  const timeout = truth.serves && !truth.standing.includes('peer') ? '20s' : '2s';
  return ['-w=json', '--skip=disk,load,network', `--command-timeout=${timeout}`, `--dial-timeout=${timeout}`];
}

/** A log was copied before doctor ran, so only the age of a loop can have changed its truth. */
async function truthAfter({ truth }: Checkpoint, view: View, node: JudgedNode): Promise<Truth> {
  const now = await node.truthNow();
  if (view === 'local' || view === 'endpoints') return now;
  return { ...truth, standing: truth.standing.filter((fault) => fault !== 'loop' || now.standing.includes(fault)) };
}

/** Returns a description of each fault, with the report that has it. */
export async function hear(at: Checkpoint, node: JudgedNode, tally: Tally): Promise<string[]> {
  tally.addState(at);
  const faults: string[] = [];
  // A rotated log of a healthy member is empty.
  for (const view of ['local', 'endpoints', ...(at.log === '' ? [] : ['log' as const, ...at.tails])] as const) {
    const flags = flagsOf(at, view);
    const report = await node.doctor(view, flags, flags.includes('--log=-') ? linesOf(at.log, view) : undefined);
    const first = judge(at, view, report);
    const judgement =
      first.faults.length === 0 ? first : judgeBetween(at, await truthAfter(at, view, node), view, report);
    tally.addReport(judgement);
    faults.push(...describeFaults(at, report.output, judgement));
  }
  if (faults.length === 0) return [];
  // A fault may depend on the timing of this run, so the log is kept.
  const path = join(mkdtempSync(join(tmpdir(), 'judge-')), 'etcd.log');
  writeFileSync(path, at.log);
  writeFileSync(`${path}.faults`, faults.join('\n\n'));
  return faults.map((fault) => `${fault}\n  the log is in ${path}`);
}
