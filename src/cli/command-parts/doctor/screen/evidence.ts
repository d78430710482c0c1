/** Turns the evidence about a member into the rows of a terminal. */
import { groupBy } from '../../../../base/collections/group-by.ts';
import { formatSize } from '../../../../base/index.ts';
import { roughDuration } from '../../../../base/time/rough-duration.ts';
import type { DataEvidence, MemberEvidence, PortUse, QuotedLine } from '../../../../operations/doctor/report.ts';
import { NEED, type Row } from './rows.ts';

const SHOWN = { settings: 3, parts: 3 };

/** Returns a phrase such as `stopped 3 times in 10 seconds, last 1 second ago`. */
function endsText({ endCount, endSpanMs, lastEnd }: MemberEvidence): string {
  const { agoMs, time } = lastEnd ?? {};
  const when = agoMs === undefined ? time && `at ${time}` : `${roughDuration(agoMs)} ago`;
  if (endCount < 2) return when ? `stopped ${when}` : '';
  return `stopped ${endCount} times${endSpanMs === undefined ? '' : ` in ${roughDuration(endSpanMs)}`}${when ? `, last ${when}` : ''}`;
}

function runRows(evidence: MemberEvidence): Row[] {
  const { lastEnd, isOfEndedRun, endCount, state, probes, program, version, user, lines } = evidence;
  const rows: Row[] = [];
  if ((state === 'down' || endCount > 0) && endsText(evidence) !== '')
    rows.push({ label: state === 'down' ? 'runs' : 'restarts', text: endsText(evidence), need: NEED.high });
  if (lastEnd !== undefined) {
    const { text, lastedMs = 0 } = lastEnd;
    const need = isOfEndedRun ? NEED.always : endCount > 0 ? NEED.low : NEED.verbose;
    rows.push({
      label: isOfEndedRun ? 'last run' : 'run before',
      text: lastedMs < 1000 ? text : `${text}; it lasted ${roughDuration(lastedMs)}`,
      need,
    });
  }
  const what = [program, version && `etcd ${version}`, user && `as user ${user}`].filter(Boolean).join(', ');
  const isMute = isOfEndedRun && lines.every(({ kind }) => kind === 'other');
  if (what !== '') rows.push({ label: 'program', text: what, need: isMute ? NEED.high : NEED.low });
  return [...rows, ...probes.map((text) => ({ label: 'probes', text, need: NEED.high }))];
}

const LINE_LABELS = { fatal: 'etcd said', error: 'etcd said', last: 'last line', other: 'also in log' };

function lineRows(lines: readonly QuotedLine[]): Row[] {
  const all = lines.filter(({ kind }) => kind === 'error');
  const errors = all.every(({ isSymptom }) => isSymptom) ? all : all.filter(({ isSymptom }) => !isSymptom);
  const deciding = lines.find(({ kind }) => kind === 'fatal') ?? errors[0] ?? lines.at(-1);
  return lines.map((line) => {
    const { kind, text, fields, count, isWorst } = line;
    const remarks = [...fields, ...(count > 1 ? [isWorst ? `the worst of ${count}` : `${count} times`] : [])];
    const isInner = kind === 'error' && line !== errors[0] && line !== errors.at(-1);
    return {
      label: LINE_LABELS[kind],
      text: remarks.length === 0 ? text : `${text} [${remarks.join(', ')}]`,
      need: line === deciding ? NEED.always : isInner ? NEED.low : NEED.high,
    };
  });
}

function settingRows({ settings, names, isEditedSince }: MemberEvidence): Row[] {
  const byFile = [...groupBy(settings, ({ origin, file }) => file ?? origin).values()];
  const rows = byFile.flatMap((group) =>
    group.map((setting, at): Row => {
      const { name, value, origin, file } = setting;
      const place = file !== undefined && at === 0 ? `${file}${isEditedSince ? ' (edited since)' : ''}: ` : '';
      return {
        label: { definition: 'set in', default: 'by default', log: 'settings' }[origin],
        text: `${place}${name}=${value}`,
        isListItem: at > 0,
        need: settings.indexOf(setting) < SHOWN.settings ? NEED.high : NEED.low,
      };
    }),
  );
  const resolved = names.map(({ name, addresses }) =>
    addresses.length === 0 ? `${name} does not resolve` : `${name} resolves to ${addresses.join(', ')}`,
  );
  return resolved.length === 0 ? rows : [...rows, { label: 'names', text: resolved.join('; '), need: NEED.high }];
}

function holderText({ holder, pid, program, service }: PortUse): string {
  if (holder === 'nobody') return 'free';
  if (holder === 'unknown') return 'held by a process that this user cannot see';
  return holder === 'member'
    ? 'held by this member'
    : `held by another process: ${program}, PID ${pid}${service === undefined ? '' : `, in ${service}`}`;
}

const addressText = ({ host, port }: PortUse): string =>
  host === undefined ? String(port) : `${host.includes(':') ? `[${host}]` : host}:${port}`;

function portRows({ ports, listens }: MemberEvidence): Row[] {
  if (ports.length > 0 || listens === undefined)
    return [...groupBy(ports, holderText)].map(([holder, uses]) => ({
      label: 'ports',
      text: `${uses.map(addressText).join(', ')} ${holder}`,
      need: uses[0].holder === 'other' ? NEED.always : NEED.medium,
    }));
  const { client, peer, advertised } = listens;
  const sides = [
    ['for clients at', client],
    ['for peers at', peer],
    ['advertises', advertised.join() === client.join() ? [] : advertised],
  ] as const;
  const text = sides.flatMap(([words, urls]) => (urls.length === 0 ? [] : `${words} ${urls.join(', ')}`)).join('; ');
  return [{ label: 'listens', text, need: NEED.medium }];
}

function dataRows(
  { path, state, owner, mode, parts, freeBytes, hasFreeInodes, alarms = [] }: DataEvidence,
  showsAll: boolean,
): Row[] {
  const sizes = parts
    .slice(0, showsAll ? undefined : SHOWN.parts)
    .map((part) => `${part.path} ${formatSize(part.bytes)}`);
  const content = { missing: 'does not exist', unreadable: 'cannot be read', present: sizes.join(', ') || 'empty' }[
    state
  ];
  const free = `${freeBytes === undefined ? '' : `; ${formatSize(freeBytes)} free`}${hasFreeInodes === false ? ', but no inodes' : ''}`;
  const isTight = hasFreeInodes === false || (freeBytes ?? Number.NaN) < (parts[0]?.bytes ?? 0);
  return [
    {
      label: 'data',
      text: `${path}${owner === undefined ? '' : ` (owner ${owner}, mode ${mode})`}: ${content}${free}`,
      need: isTight ? NEED.always : NEED.medium,
    },
    ...(alarms.length === 0
      ? []
      : [{ label: 'alarms', text: `${alarms.join(', ')}, stored in its database`, need: NEED.always }]),
  ];
}

export const evidenceRows = (evidence: MemberEvidence, showsAll: boolean): Row[] => [
  ...runRows(evidence),
  ...lineRows(evidence.lines),
  ...settingRows(evidence),
  ...portRows(evidence),
  ...(evidence.data ? dataRows(evidence.data, showsAll) : []),
];
