/** Turns what a log shows into detections. */
import { etcdutl, formatMs, formatSize, type ShellCommand } from '../../../base/index.ts';
import type { LogEvent, LogLine } from '../../../host/etcd-log/index.ts';
import { type Detection, type Detector, forEach } from '../cause.ts';
import type { FindingCode } from '../codes.ts';
import type { History } from '../evidence/histories.ts';
import { type LoggedMember, type LoggedProblem, loggedProblems } from '../evidence/logged.ts';
import { endTimeOf } from '../evidence/past-runs.ts';
import { listSome } from '../../../base/text/list-some.ts';
import { atTime } from '../times.ts';
import { thenStart } from './endings.ts';
import { wordings } from './log-wording/index.ts';
import { ALONE_FIX } from './reach.ts';
import { phrase } from '../fix.ts';

const LARGE_RESPONSE_BYTES = 5_000_000;

export const quoted = (lines: readonly LogLine[]): string => lines.map(({ text }) => `"${text}"`).join(', ');

export function inspectCommand({ situation }: LoggedMember): ShellCommand {
  const data = situation?.node.data;
  return etcdutl`inspect ${data?.path ?? 'DATA_DIR'} ${{ walDir: data?.walDir }}`;
}

/** The detector of a cause that the log's rules can propose. */
export const fromLog = (code: FindingCode): Detector =>
  forEach(loggedProblems, (problem) => problem.event.code === code && describe(problem));

function describe(problem: LoggedProblem): Detection {
  const { member, event, reason, parties, isEnding, level, isGoneNow, symptom } = problem;
  const { rule, details, line, count } = event;
  const { says, examines, coveredBy, ...wording } = wordings[rule]({
    setting: details.setting ?? 'a setting',
    who: listSome(parties) || (rule.startsWith('caller') ? 'a caller' : 'a peer'),
    release: details.release,
    ownRelease: /^\d+\.\d+/.exec(member.last.version ?? '')?.[0],
    inspect: inspectCommand(member),
  });
  const members = member.situation?.own?.cluster.members ?? member.situation?.storedList?.members;
  const fix = event.code === 'no-leader' && members?.length === 1 ? ALONE_FIX : wording.fix;
  const values = { rule, count, ...(member.records.isGiven && { line: line.number }) };
  const meaning = `${says}${symptom ? '. This is only a symptom' : ''}${isGoneNow ? '. doctor does not find this problem now' : ''}${cutNote(event)}${largeResponseOf(event)}${caveatOf(problem)}`;
  const brief = {
    text: meaning,
    quotes: [line, ...(reason ? [reason.line] : []), ...(symptom?.notUnderstood ?? [])].map(({ text }) => text),
  };
  const found = { level, coveredBy, values, brief, explainsEnd: isEnding && !isGoneNow, logged: { rule, line } };
  if (symptom !== undefined) {
    const { hasCause, notUnderstood } = symptom;
    const lines =
      notUnderstood.length === 0
        ? ''
        : `. The cause may be in these lines, which doctor does not understand: ${quoted(notUnderstood)}`;
    const first = hasCause
      ? "follow this member's other findings first"
      : lines && 'search for the messages that doctor does not understand';
    return {
      ...found,
      text: `${says}. This is only a symptom. ${evidenceOf(event)}${caveatOf(problem)}${lines}`,
      fix: first ? phrase`${first}. If the symptom stays: ${fix}` : fix,
    };
  }
  if (!isEnding) return { ...found, text: `${says}. ${evidenceOf(event)}${caveatOf(problem)}`, fix };
  const ending = member.failed?.ending;
  const isPresumed = member.records.isGiven && ending?.kind === 'error' && ending.isPresumed === true;
  const text = `etcd has ${isPresumed ? 'probably ' : ''}exited${atTime(line)}: ${says}. Its log says: ${quoted(reason ? [reason.line, line] : [line])}${cutNote(event)}`;
  if (isGoneNow)
    return {
      ...found,
      text: `${text}. doctor does not find this problem now`,
      fix: phrase`${thenStart(member) || 'wait for its next start'}. If it exits again, ${fix}`,
    };
  const reload = event.code === 'setting-refused' ? member.situation?.node.advice.reload : undefined;
  return { ...found, text, fix: examines ? fix : thenStart(member, fix, reload) };
}

function caveatOf({ event, level, precedesEnd, member }: LoggedProblem): string {
  if (precedesEnd) return '. etcd ended soon after that, so this may be the reason';
  if (event.mayBeOver) return '. The alarm may have been disarmed since, which etcd does not log from 3.6 on';
  if (level !== 'unknown') return '';
  return member.last.isQuiet
    ? '. This may be over, which a log without the level "info" does not show'
    : '. A healthy member writes such lines too, and this part of the log is too short to tell whether they matter';
}

export const longestOf = ({ count, longestMs }: LogEvent): string =>
  !longestMs || longestMs < 1 ? '' : ` (${count === 1 ? '' : 'up to '}${formatMs(Math.round(longestMs))})`;

const cutNote = ({ isCut }: LogEvent): string =>
  isCut ? '. The line is cut, so doctor has checked only its beginning' : '';

const largeResponseOf = ({ largestResponseBytes = 0 }: LogEvent): string =>
  largestResponseBytes < LARGE_RESPONSE_BYTES
    ? ''
    : `. One response had ${formatSize(largestResponseBytes)}, which points to a client that reads very many keys`;

function evidenceOf(event: LogEvent): string {
  const { line, last, count } = event;
  const times = count === 1 ? atTime(last) : ` ${count} times${atTime(last).replace(' at', ', last at')}`;

  return `Its log says${times}${longestOf(event)}: ${quoted([line])}${cutNote(event)}${largeResponseOf(event)}`;
}

/** Describes the end of a member that is down because it was told to stop. */
export function stopOf({ stopped }: History): string | undefined {
  if (stopped?.end.kind !== 'signal' && stopped?.end.kind !== 'planned') return undefined;
  const { ending, version, wasReady } = stopped.logged ?? {};
  const lines = ending?.kind === 'signal' ? `: ${quoted(ending.lines)}` : '';
  const ready = version !== undefined && !wasReady ? ' before it had become ready' : '';
  return `It was stopped ${stopped.end.kind === 'planned' ? 'on request' : 'from outside'}${atTime(endTimeOf(stopped))}${ready}, and did not fail by itself${lines}`;
}
