import { advice, type Advice, etcdctl, formatSize } from '../../../base/index.ts';
import { memberName, problemText } from '../../../operations/cluster/index.ts';
import type { DoctorReport } from '../../../operations/doctor/report.ts';
import { findingGroups, passedChecks, sentenceOf } from '../../command-parts/doctor/groups.ts';
import { wrap } from '../../printers/table/wrap.ts';
import { fit, type Line, type Span, span, type Style } from '../line.ts';
import { shorten } from '../../printers/shorten.ts';
import type { LiveSource, MemberWithQuota } from '../source.ts';
import { type Host, TextView } from '../view.ts';

const NAME_WIDTH = 22;
const WIDTHS = [NAME_WIDTH, 10, 8, 12, 22];
const TEXT_WIDTH = 74;
const INDENT = span('     ');
const LEVELS = {
  fail: span('FAIL ', 'red'),
  warn: span('WARN ', 'yellow'),
  unknown: span('?    ', 'yellow'),
  note: span('note ', 'dim'),
  skipped: span('skip ', 'dim'),
};

/** The members, and the findings of `doctor`. */
export class MembersView extends TextView {
  readonly title = 'Members';
  readonly hints = 'r check again';
  readonly #cluster: LiveSource;

  constructor(host: Host, cluster: LiveSource) {
    super(host);
    this.#cluster = cluster;
  }

  command(): Advice {
    return advice`${etcdctl`endpoint status --cluster -w table`}; ${etcdctl`doctor`}`;
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    // Clear the screen first, so that the "ok" of an earlier check does not stay visible if the new check fails.
    this.setText([]);
    const members = (await this.#cluster.members()).toSorted((a, b) => (a.member.name < b.member.name ? -1 : 1));
    const names = members.map(({ member }) => memberName(member));
    const table = [
      row(['NAME', 'ROLE', 'VERSION', 'REVISION', 'SIZE OF QUOTA'].map((text) => span(text, 'dim'))),
      ...members.map((state) => memberLine(state, names)),
    ];
    signal.throwIfAborted();
    this.setText(table);
    const report = await this.#cluster.doctor();
    signal.throwIfAborted();
    this.setText([
      ...table,
      [],
      [span(`doctor at ${new Date().toTimeString().slice(0, 8)}`, 'bold')],
      ...findingLines(report),
    ]);
  }
}

const row = (cells: Line): Line => cells.flatMap((cell, at) => [...fit([cell], WIDTHS[at] ?? 0), span(' ')]);

function memberLine(state: MemberWithQuota, names: readonly string[]): Line {
  const { member, status, quota = 0n } = state;
  if (status === undefined || status.leader === 0n) return [span(problemText(state), 'red')];
  const role = status.leader === member.ID ? span('leader', 'green') : span(member.isLearner ? 'learner' : 'follower');
  const share = quota > 0n ? ` of ${formatSize(quota)}, ${(100n * status.dbSize) / quota}%` : '';
  return row([
    span(shorten(memberName(member), NAME_WIDTH, names)),
    role,
    span(status.version),
    span(`${status.header?.revision}`),
    span(formatSize(status.dbSize) + share),
  ]);
}

/** Wraps a text at spaces, and indents it below its label. */
const labelled = (label: Span, text: string, style?: Style): Line[] =>
  wrap(text, TEXT_WIDTH).map((part, at) => [at === 0 ? label : INDENT, span(part, style)]);

function findingLines(report: DoctorReport): Line[] {
  const passed = passedChecks(report);
  const lines = findingGroups(report).flatMap((group) => [
    ...labelled(LEVELS[group.level], `${group.check}: ${sentenceOf(group)}`),
    ...(group.fix === undefined ? [] : labelled(INDENT, group.fix, 'dim')),
  ]);
  return passed.length === 0 ? lines : [...lines, ...labelled(span('ok   ', 'green'), passed.join(', '))];
}
