/** How the help, the man pages and the reference show a flag. */
import { flagName } from './names.ts';
import type { FlagSpec, FlagSpecs } from './spec.ts';

export interface FlagLine {
  readonly name: string;
  /** The flag with its shorthand and its placeholder. */
  readonly head: string;
  readonly text: string;
}

/** The flags in the order of their table, for a caller that lays them out. */
export const flagLines = (specs: FlagSpecs): FlagLine[] =>
  Object.entries(specs).map(([key, spec]) => {
    const name = flagName(key);
    const label = spec.short === undefined ? `      --${name}` : `  -${spec.short}, --${name}`;
    return {
      name,
      head: `${label} ${placeholderOf(key, spec)}`.trimEnd(),
      text: spec.defaultText === '' ? spec.usage : `${spec.usage} (default ${spec.defaultText})`,
    };
  });

/** The placeholders that the name of a flag decides. The first match counts. */
const BY_NAME: readonly (readonly [name: RegExp, placeholder: string])[] = [
  [/(^dir|-dir|-root)$/, 'DIR'],
  [/(endpoints|urls|peers)$/, 'URLS'],
  [/(prefix|^prune)$/, 'PREFIX'],
  [/^undo-rev$/, 'REVS'],
  [/(^rev|-rev)$/, 'REV'],
  [/(version|^upgrade-to)$/, 'VERSION'],
  [/password$/, 'PASSWORD'],
  [/user(name)?$/, 'USER'],
  [/token$/, 'TOKEN'],
  [/^(peer|initial-cluster)$/, 'NAME=URL'],
  [/^keep-within$/, 'DURATION'],
  [/^(min-free|quota-backend-bytes)$/, 'SIZE'],
  [/^max-usage$/, 'PERCENT'],
  [/^write-out$/, 'FORMAT'],
  [/^discovery-srv$/, 'DOMAIN'],
  [/^(as|name|kube-pod|kube-context|local-member|discovery-srv-name|fetch-image)$/, 'NAME'],
];

const BY_COMPLETION = {
  contexts: 'NAME',
  files: 'FILE',
  keys: 'KEY',
  kinds: 'KINDS',
  leases: 'ID',
  members: 'MEMBER',
  namespaces: 'NAME',
  nothing: undefined,
} as const;

const BY_TYPE: Readonly<Record<string, string>> = {
  int: 'N',
  uint: 'N',
  duration: 'DURATION',
  time: 'TIME',
  strings: 'LIST',
};

/** Returns the word that stands for a flag's value, such as `FILE`. It is empty for a switch. */
export function placeholderOf(key: string, { typeName, completes = 'nothing', values }: FlagSpec<unknown>): string {
  if (typeName === 'bool') return '';
  const named = BY_NAME.find(([pattern]) => pattern.test(flagName(key)))?.[1];
  return named ?? BY_COMPLETION[completes] ?? BY_TYPE[typeName] ?? (values ? 'WORD' : 'TEXT');
}
