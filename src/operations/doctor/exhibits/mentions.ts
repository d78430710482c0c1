/** Finds the settings that quoted lines mention, by name or by value. This needs no knowledge of etcd's messages. */
import { isIP } from 'node:net';
import { addressOf, hostOf, isLoopback } from '../../../base/etcd/member-urls.ts';
import { quoteLine, quoteValue, type Run } from '../../../host/etcd-log/index.ts';
import {
  DEFAULTS,
  isComplete,
  isSet,
  type MemberSettings,
  type NodeNetwork,
} from '../../../host/machine/facts/index.ts';
import type { MemberEvidence, MentionedSetting, QuotedLine } from '../member-evidence.ts';

type Setting = MentionedSetting & { readonly flag: string };
type Names = MemberEvidence['names'];

/** A value such as `new`, `true` or `100` is in many lines by chance. */
const COMMON_VALUE = /^(?:\d{0,3}|.|true|false|new|existing|default|etcd|error|info|warn|debug|panic|fatal|zap)$/;
const MAX_NAMES = 16;

/** Includes the settings that etcd ignores, because a flag and its variable can conflict. */
export function definedSettings(member: MemberSettings): Setting[] {
  const defaults = isComplete(member) ? Object.entries(DEFAULTS).filter(([flag]) => !isSet(member, flag)) : [];
  return [
    ...member.settings.flatMap(({ flag, name, value, file }): Setting[] =>
      value === undefined
        ? []
        : [{ flag, name: quoteLine(name), value: quoteValue(flag, value), origin: 'definition', file }],
    ),
    ...defaults.map(([flag, value]): Setting => ({ flag, name: `--${flag}`, value, origin: 'default' })),
  ];
}

export const loggedSettings = (run: Run | undefined): Setting[] =>
  [...(run?.settings ?? [])].map(([flag, value]) => ({ flag, name: `--${flag}`, value, origin: 'log' }));

/** Whether a text has a word that is not just the part of a longer name or number. */
const hasWord = (text: string, word: string): boolean =>
  new RegExp(String.raw`(?<![\w.]|\w-)${RegExp.escape(word)}(?![\w-]|\.\w)`, 'i').test(text);

/** The items of a list, without the members' names of `--initial-cluster`. */
const itemsOf = ({ value }: Setting): string[] => value.split(',').map((item) => item.replace(/^[^/]*=/, '').trim());

const hostNamesOf = (setting: Setting): string[] =>
  itemsOf(setting)
    .filter((item) => /^https?:/.test(item))
    .map(hostOf)
    .filter((host) => host !== '' && isIP(host) === 0);

/** The forms in which an error can have an item of a setting. */
function formsOf(item: string, names: Names): string[] {
  if (!/^https?:/.test(item)) return COMMON_VALUE.test(item) ? [] : [item.replace(/(?<=.)\/$/, '')];
  const host = hostOf(item);
  const port = addressOf(item)?.port ?? /:(\d+)\//.exec(item)?.[1] ?? (item.startsWith('https') ? '443' : '80');
  const hosts = [host, ...(names.find(({ name }) => name === host)?.addresses ?? [])].filter(Boolean);
  return [item, `lookup ${host}`, ...hosts.map((each) => `${isIP(each) === 6 ? `[${each}]` : each}:${port}`)];
}

function isMentioned(setting: Setting, text: string, names: Names): boolean {
  const { flag } = setting;
  const variable = `ETCD_${flag.replaceAll('-', '_')}`;
  // The word "name" is in many lines that are not about --name.
  const spellings = flag === 'name' ? ['-name', 'local name'] : [flag, flag.replaceAll('-', ' ')];
  return [variable, ...spellings, ...itemsOf(setting).flatMap((item) => formsOf(item, names))].some((word) =>
    hasWord(text, word),
  );
}

const isNews = ({ name, addresses }: Names[number]): boolean =>
  name !== 'localhost' || addresses.length === 0 || !addresses.every(isLoopback);

/** Only the names in the member's own settings are looked up, and never a name from the log. */
export async function mentionsIn(
  lines: readonly QuotedLine[],
  all: readonly Setting[],
  network: NodeNetwork | undefined,
): Promise<Pick<MemberEvidence, 'settings' | 'names'>> {
  const hosts =
    network === undefined || lines.length === 0 ? [] : [...new Set(all.flatMap(hostNamesOf))].slice(0, MAX_NAMES);
  const names = await Promise.all(
    hosts.map(async (name) => ({ name, addresses: (await network?.resolve(name)) ?? [] })),
  );
  const texts = lines.map(({ text, fields }) => [text, ...fields].join(' ')).toReversed();
  const mentioned = [...new Set(texts.flatMap((text) => all.filter((setting) => isMentioned(setting, text, names))))];
  return {
    settings: mentioned.map(({ name, value, origin, file }) => ({ name, value, origin, file })),
    names: names.filter((each) => isNews(each) && mentioned.flatMap(hostNamesOf).includes(each.name)),
  };
}
