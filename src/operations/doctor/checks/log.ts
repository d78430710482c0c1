/** What the check `log` has read, and where it has found no log. */
import { counted } from '../../../base/text/plural.ts';
import { historyOf } from '../advice/history.ts';
import { ownLogAdvice } from '../advice/log-places.ts';
import { quoted } from '../advice/logged.ts';
import type { Facts } from '../evidence/facts.ts';
import { histories } from '../evidence/histories.ts';
import { type LoggedMember, loggedMembers, loggedProblems } from '../evidence/logged.ts';
import type { MemberRecords } from '../../../host/machine/facts/index.ts';
import { MAX_PERIOD_MS, MIN_FAILURES } from '../evidence/restart-loop.ts';
import { atTime } from '../times.ts';
import { measured, type Observation, type Observer, skipped, unknown } from './observation.ts';
import { bare, phrase } from '../fix.ts';

const GIVE_LOG = "give etcd's log with --log=FILE";

export const log: Observer = async (facts) => {
  const all = await facts.records();
  return all.length === 0
    ? [skipped('no-log', 'no log was looked for', undefined, GIVE_LOG)]
    : [
        ...all.flatMap((records) => (records.isGiven ? gapsOf(records) : observeRecords(records))),
        ...(await loggedMembers(facts)).flatMap(observeGiven),
        ...(await pastOf(facts)),
      ];
};

async function pastOf(facts: Facts): Promise<Observation[]> {
  const [all, logged, problems] = await Promise.all([histories(facts), loggedMembers(facts), loggedProblems(facts)]);
  return all.flatMap((history) => {
    const member = logged.find((each) => each.ended === history.ended);
    const reported = problems.flatMap((problem) => (problem.member === member ? problem.event : []));
    return historyOf(history, member?.incidents ?? [], reported);
  });
}

function observeRecords({ name, log: found, sources, unread, logCommand }: MemberRecords): Observation {
  const subject = name === undefined ? undefined : { name };
  if (found !== undefined) return measured({ source: sources.join(', '), lines: found.etcdLineCount }, subject);
  const failed = unread.find(({ error }) => error !== undefined);
  const places = unread.length === 0 ? '' : ` in ${unread.map(({ place }) => place).join(' or ')}`;
  const text = failed ? `its log cannot be read: ${failed.error}` : `no log of etcd was found${places}`;
  const other =
    (unread.length === 0 || failed) && logCommand !== undefined
      ? phrase`${GIVE_LOG}. This prints it: ${bare(logCommand)}`
      : GIVE_LOG;
  return skipped('no-log', text, subject, failed?.isDenied ? 'run doctor as root' : other);
}

const GAP_TEXTS = {
  'damaged-archive': 'the packed log is cut short or damaged, so its end was not read',
  'too-many-members': 'the log has too many members or prefixes, so some of its lines were not read',
};

/** A log that the user has given is the only evidence, so it does not pass unless all of it was read. */
function gapsOf({ log: given }: MemberRecords): Observation[] {
  if (given === undefined) return [];
  const { gap, etcdLineCount, lineCount, otherErrors, distribution, members } = given;
  const gaps = gap === undefined ? [] : [unknown('not-checked', GAP_TEXTS[gap])];
  // If only a supervisor has written about etcd, the findings about the runs say what is missing.
  if (etcdLineCount > 0 || members.length > 0) return gaps;
  const others = otherErrors.length === 0 ? '' : `. Other programs say: ${quoted(otherErrors)}`;
  const text = `the input has ${counted(lineCount, 'line')}, and none of them is from etcd's server${others}`;
  return [...gaps, unknown('not-checked', text, undefined, ownLogAdvice(distribution))];
}

/** Says what the verdict on a given log covers. The engine leaves this out for a member that has findings. */
function observeGiven({ records, subject, member, last, current, hasServed }: LoggedMember): Observation[] {
  if (!records.isGiven || current === undefined || !hasServed) return [];
  const runs = member?.runs ?? [];
  const lines = runs.reduce((sum, { etcdLineCount }) => sum + etcdLineCount, 0);
  const since = atTime(runs[0]?.first).replace(' at', ', beginning at');
  const isTooShort =
    runs.length <= MIN_FAILURES && !((last.last.timeMs ?? 0) - (runs[0]?.first.timeMs ?? 0) > MAX_PERIOD_MS);
  const text = `etcd${last.version === undefined ? '' : ` ${last.version}`} serves when its log ends${atTime(last.last)} (${counted(lines, 'line')}${since}). A kill after that would leave no line, and an alarm may stand without a line${isTooShort ? `. The log holds only ${counted(runs.length, 'run')}, so it cannot show a restart loop` : ''}`;
  const values = { source: records.sources.join(', '), lines, runs: member?.runCount ?? 0 };
  return [measured(values, subject), skipped('end-of-log', text, subject)];
}
