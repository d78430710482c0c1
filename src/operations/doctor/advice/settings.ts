/** Describes the settings that make every release of etcd exit at its start, and how to correct them. */
import { isIP } from 'node:net';
import { type ShellCommand, systemCommand } from '../../../base/index.ts';
import { addressOf, isWildcard } from '../../../base/etcd/member-urls.ts';
import type { Setting } from '../../../ecosystem/upgrade/index.ts';
import {
  isComplete,
  isOn,
  isSet,
  LISTEN_FLAGS,
  listOf,
  type LocalNode,
  type SettingMistake,
  settingOf,
  valueOf,
} from '../../../host/machine/facts/index.ts';
import type { Detection } from '../cause.ts';
import { type Fix, inline, phrase, withPlaceholder } from '../fix.ts';
import { IMITATED_SERIES } from '../../../base/etcd/releases.ts';

export interface Refusal extends Pick<Detection, 'predicts' | 'faults'> {
  readonly text: string;
  readonly fix: Fix;
}

export function renameFix({ kind, name, file }: Setting, meant: string): string {
  const variable = `ETCD_${meant.toUpperCase().replaceAll('-', '_')}`;
  const key = name.includes('.') ? name.replace(/[^.]*$/, meant.replace(/^peer-/, '')) : meant;
  return `change ${name} to ${{ flag: `--${meant}`, variable, key }[kind]} in ${file}`;
}

const TYPES = {
  integer: 'a whole number without a unit',
  duration: 'a duration with a unit, such as 10s',
  switch: 'true or false',
  urls: 'URLs of the form https://HOST:PORT',
};

const BYTES: Readonly<Record<string, number>> = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };

/** Converts a value such as `8GB` or `5s` into the number that the flag takes. */
function withoutUnit({ flag, value = '' }: Setting): string | undefined {
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?) ?(ms|s|[kmg](?=i?b?$))/i.exec(value) ?? [];
  const times = { ms: 1, s: 1000 }[unit];
  const factor = flag.endsWith('-bytes') ? BYTES[unit.toLowerCase()] : /^(heartbeat|election)-/.test(flag) && times;
  return factor ? String(Math.round(Number(number) * factor)) : undefined;
}

export const createFolderCommand = (path: string, owner: string | undefined): ShellCommand =>
  systemCommand('install', '-d', '-m', '700', ...(owner ? ['-o', owner] : []), path);

/** Returns undefined for a mistake with which etcd starts. */
export function refusalOf(mistake: SettingMistake, { advice }: LocalNode): Refusal | undefined {
  if (mistake.kind === 'second-command')
    return {
      text: `${mistake.file} adds a second ExecStart=, so systemd refuses the whole unit`,
      fix: `to replace the first command, put a line with only ExecStart= before the new command in ${mistake.file}`,
    };
  if (mistake.kind === 'missing-folder') {
    const install = createFolderCommand(mistake.path, mistake.owner);
    return {
      text: `its WorkingDirectory ${mistake.folder} does not exist, so systemd fails with "status=200/CHDIR"`,
      fix: phrase`if that folder is on a disk that is not mounted, mount the disk; otherwise run ${inline(install)}`,
    };
  }
  const { setting } = mistake;
  if (mistake.kind === 'invalid') {
    // A URL can contain a password.
    const value = mistake.type === 'urls' ? 'value' : `value ${JSON.stringify(setting.value)}`;
    const text = `etcd refuses the ${value} of ${setting.name}, which takes ${TYPES[mistake.type]}`;
    const fix = withPlaceholder('VALUE', advice.change({ [setting.flag]: withoutUnit(setting) ?? 'VALUE' }));
    return { text, fix, predicts: ['invalid-value', /unmarshal|pars(e|ing)|URL (scheme|address|must)/] };
  }
  if (mistake.kind !== 'unknown' || setting.kind !== 'flag') return undefined;
  const text = `no etcd from 3.3 to ${IMITATED_SERIES} has the flag ${setting.name}, so it exits with "flag provided but not defined"`;
  return {
    text,
    fix: mistake.meant ? renameFix(setting, mistake.meant) : `remove ${setting.name} from ${setting.file}`,
    predicts: ['unknown-flag'],
  };
}

/** Finds settings that are valid one by one, but that etcd refuses together. */
export const refusedCombinations = (node: LocalNode): Refusal[] =>
  // If some of the member's settings could not be read, a setting could wrongly be reported as missing.
  isComplete(node.settings) ? [...timing(node), ...missingPair(node, 'client'), ...missingPair(node, 'peer')] : [];

/** Finds the URLs at which etcd cannot listen on any node. */
export function refusedListeners({ settings }: LocalNode): Refusal[] {
  const listeners = LISTEN_FLAGS.flatMap((flag) =>
    listOf(settings, flag).flatMap((url) => {
      const address = addressOf(url);
      return address === undefined ? [] : { ...address, flag };
    }),
  );
  const named = listeners.filter(({ host }) => host !== '' && host !== 'localhost' && isIP(host) === 0);
  const overlapping = listeners.filter(
    ({ host, port }) => !isWildcard(host) && listeners.some((each) => isWildcard(each.host) && each.port === port),
  );
  const sharesPorts = isOn(settings, 'socket-reuse-port') || !isComplete(settings);
  return [
    ...named.map(
      ({ flag, host }): Refusal => ({
        text: `its --${flag} has the name ${host}, but etcd listens only at IP addresses`,
        fix: `replace ${host} with its IP address in --${flag}`,
        predicts: ['name-in-listen-url'],
        faults: [{ flag, host }],
      }),
    ),
    ...(sharesPorts ? [] : overlapping).map(
      ({ flag, host, port }): Refusal => ({
        text: `it listens at port ${port} of all addresses and of ${host} too, so it fails with "address already in use"`,
        fix: `remove the URL with ${host} from --${flag}`,
        predicts: ['port-in-use'],
        faults: [{ host, port }],
      }),
    ),
  ];
}

const MAX_ELECTION_MS = 50_000;
const MIN_HEARTBEATS = 5;

function timing({ settings, advice }: LocalNode): Refusal[] {
  // An unknown value gives NaN, for which every comparison is false.
  const msOf = (flag: string): number => Number(valueOf(settings, flag));
  const electionMs = msOf('election-timeout');
  const minMs = MIN_HEARTBEATS * msOf('heartbeat-interval');
  if (!(electionMs < minMs || electionMs > MAX_ELECTION_MS)) return [];
  // Suggest an election timeout of ten heartbeat intervals, which is the ratio of etcd's defaults.
  const wantedMs = Math.min(2 * minMs || MAX_ELECTION_MS, MAX_ELECTION_MS);
  const heartbeat = minMs > wantedMs && { 'heartbeat-interval': String(wantedMs / 10) };
  const text = `its election timeout is ${electionMs} ms, but etcd starts only if that is at least ${MIN_HEARTBEATS} heartbeat intervals (${minMs} ms) and at most ${MAX_ELECTION_MS} ms`;
  const fix = advice.change({ ...heartbeat, 'election-timeout': String(wantedMs) });
  return [{ text, fix, predicts: [/election-timeout/], faults: [{ electionMs, minMs }] }];
}

function missingPair(node: LocalNode, side: 'client' | 'peer'): Refusal[] {
  const { settings, advice } = node;
  if (!/(^|,)\s*https:/.test(valueOf(settings, `listen-${side}-urls`) ?? '')) return [];
  const prefix = side === 'peer' ? 'peer-' : '';
  const isUnknown = (flag: string): boolean => isSet(settings, flag) && settingOf(settings, flag)?.value === undefined;
  const missing = [`${prefix}cert-file`, `${prefix}key-file`].filter(
    (flag) => !isUnknown(flag) && !valueOf(settings, flag),
  );
  if (missing.length === 0 || isUnknown(`${prefix}auto-tls`) || isOn(settings, `${prefix}auto-tls`)) return [];
  const text = `it listens for ${side}s with https, but has no ${missing.join(' or ')}`;
  const keys = node
    .mistakes()
    .flatMap((each) =>
      each.kind === 'misplaced' && each.setting.name.startsWith('peer-') === (side === 'peer') ? each.setting.name : [],
    );
  const predicts = ['tls-without-certificate'] as const;
  const faults = missing.map((flag) => ({ missing: flag }));
  if (!keys.some((key) => missing.includes(key.replace(/(client-)?transport-security\./, '')))) {
    const files = advice.change(Object.fromEntries(missing.map((flag) => [flag, 'FILE'])));
    return [{ text, fix: withPlaceholder('FILE', files), predicts, faults }];
  }
  const section = `${side}-transport-security`;
  const surplus = keys.some((key) => key.includes('.')) ? `${section}.` : prefix;
  const fix = `in ${settings.configFile}, move ${keys.join(', ')} into the section ${section}${surplus && `, without the prefix "${surplus}"`}`;
  const reason = 'etcd ignores TLS settings at the top level of its configuration file';
  return [{ text: `${text}, because ${reason}`, fix, predicts, faults }];
}
