import { posix } from 'node:path';
import { TextError } from '../../../base/index.ts';
import { unknown, unknownIn } from '../../../ecosystem/shell/index.ts';
import type { NamedFiles } from '../files/named-files.ts';
import type { NodeUser } from '../files/users.ts';
import { isImageBefore34, isProgramBefore34 } from './config-variable.ts';
import { isMapping, listOf, type Mapping, textOf } from './mapping.ts';
import { parseMapping } from './yaml.ts';
import { DEFAULTS, givenValueOf, isSet, type MemberSetting, type MemberSettings, settingOf } from '../facts/index.ts';
import { exists } from '../files/node-root.ts';

/** A member's settings, with everything else that its manifest, unit, container or process says about its start. */
export interface MemberDefinition extends MemberSettings {
  /** The parts of the definition that have another effect than their author can have meant. */
  readonly warnings?: readonly string[] | undefined;
  /** Undefined if it is not known. */
  readonly dataDir: string | undefined;
  /** Set if `dataDir` is only a guess. It says why etcd may use another directory. */
  readonly dataDirDoubt?: string;
  readonly walDir: string | undefined;
  /** The values of `--data-dir` and `--wal-dir` that no volume of the member's pod or container covers. */
  readonly containerOnlyDirectories: readonly string[];
  /**
   * A folder that must exist for systemd to start the member. The path is as the member sees it, not translated by
   * `pathOf`.
   */
  readonly requiredFolder?: string | undefined;
  /** The file that adds a second `ExecStart=` to a unit, which systemd then refuses. */
  readonly secondCommandFile?: string | undefined;
  /** The image of a container, or the program of a unit. */
  readonly program?: string | undefined;
  /** Whether the program is known to be etcd 3.3 or older. This may read the whole program. */
  isBefore34?(): boolean;
  /** The command of a unit that starts etcd through another program. */
  readonly starter?: readonly string[] | undefined;
  /** All environment variables, including ETCDCTL_* variables. They may hold secrets. */
  readonly env: ReadonlyMap<string, string>;
  /** The names of the variables that are set but empty. They are not in `env` or `settings`. */
  readonly emptyVariables: readonly string[];
  /** The user as which etcd runs, or undefined if the manifest, unit or process does not show it. */
  readonly user: NodeUser | undefined;
  /** Says where a user edits the settings that come from a file, if the file's name does not say enough. */
  readonly placeOf?: ((file: string) => string) | undefined;
  /** Use this object to read or check any file that the member's settings name. */
  readonly files: NamedFiles;
}

export type Variables = Map<string, { readonly value: string; readonly file: string }>;

/**
 * The arguments and variables that a manifest, a unit or a process passes to etcd. Strings may contain placeholders
 * from `unknown`.
 */
export interface Launch
  extends Pick<
    MemberDefinition,
    | 'kind'
    | 'source'
    | 'warnings'
    | 'requiredFolder'
    | 'secondCommandFile'
    | 'files'
    | 'starter'
    | 'program'
    | 'placeOf'
    | 'pathOf'
  > {
  /** The path of etcd, if the command names it. A start script may give a variable a meaning of its own. */
  readonly executable?: string | undefined;
  readonly args: readonly string[];
  /** Maps an argument to the file that it comes from, if that is not `source`. */
  readonly argFiles?: ReadonlyMap<string, string>;
  readonly env: Variables;
  readonly gaps?: readonly string[];
  /** The working directory, if it is known. */
  readonly cwd?: string;
  readonly user?: NodeUser | undefined;
  /** For a container, whether an absolute path in it lies on a volume from the node. */
  readonly isFromNode?: (path: string) => boolean;
  /** For a container, whether `pathOf` leads to the files at an absolute path. */
  readonly isVisible?: (path: string) => boolean;
  /** For a container, whether this process can find out at present what is at an absolute path. */
  readonly canRead?: (path: string) => boolean;
  /** The keys that a script writes into the configuration file before etcd starts. It creates the file if need be. */
  readonly writtenKeys?: readonly MemberSetting[];
}

const known = (text: string): string | undefined => (unknownIn(text) === undefined ? text : undefined);

/**
 * Builds a member's settings from its arguments and variables, and from the configuration file that they name, if any.
 */
export function definitionOf(launch: Launch): MemberDefinition {
  const own = [...flagSettings(launch), ...variableSettings(launch.env)];
  const named = settingOf({ settings: own, configFile: undefined }, 'config-file');
  if (named?.kind === 'variable' && runsReleaseBefore34(launch)) {
    const warning = `this etcd ignores ${named.name} in ${named.file}, but etcd 3.4 will read only the file that it names`;
    return assembled({ ...launch, warnings: [...(launch.warnings ?? []), warning] }, own, undefined);
  }
  if (named !== undefined && named.value === undefined) {
    throw new TextError(`read ${named.file}: the value of ${named.name} is known only when etcd starts`);
  }
  if (!named?.value) return assembled(launch, own, undefined);
  const path = posix.resolve(launch.cwd ?? '/', named.value);
  const { writtenKeys = [], gaps = [] } = launch;
  if (launch.canRead?.(path) === false) {
    const gap = `${launch.source} has its settings in ${path}, which can be read only while the container runs`;
    const partial = assembled({ ...launch, gaps: [gap, ...gaps] }, [...own, ...writtenKeys], path);
    return isSet(partial, 'data-dir') ? partial : { ...partial, dataDir: undefined };
  }
  const file = launch.pathOf(path);
  const isCreated = writtenKeys.length > 0 && !exists(file);
  const keys = isCreated ? [] : keySettings(parseMapping(launch.files.readLines(file), file), file);
  return assembled(
    { ...launch, files: launch.files.withDefinitionFiles(file) },
    [...own, ...keys, ...writtenKeys],
    file,
  );
}

function runsReleaseBefore34(launch: Launch): boolean {
  if (launch.kind === 'process') return isProgramBefore34(`${launch.source}/exe`);
  if (launch.executable === undefined) return false;
  return launch.kind === 'unit' ? isProgramBefore34(launch.pathOf(launch.executable)) : isImageBefore34(launch.program);
}

/** Builds a member's settings from an etcd configuration file alone, without flags or variables. */
export const definitionOfConfig = (config: Mapping, file: Pick<Launch, 'source' | 'files' | 'pathOf'>) =>
  assembled({ ...file, kind: 'config-file', args: [], env: new Map() }, keySettings(config, file.source), file.source);

/** A file that is out of reach must not be reported as missing, so its setting counts as unknown. */
function withReadableFile(setting: MemberSetting, { canRead, cwd = '/' }: Launch): MemberSetting {
  const { flag, value } = setting;
  const isOutOfReach = value && flag.endsWith('-file') && canRead?.(posix.resolve(cwd, value)) === false;
  return isOutOfReach ? { ...setting, value: undefined } : setting;
}

function assembled(launch: Launch, settings: MemberSetting[], configFile: string | undefined): MemberDefinition {
  const { kind, source, cwd, env, args, user, files, gaps = [] } = launch;
  const read = { settings: settings.map((setting) => withReadableFile(setting, launch)), configFile };
  const pathOf = (path: string): string => launch.pathOf(posix.resolve(cwd ?? '/', path));
  const directory = (flag: string, fallback?: string): string | undefined => {
    const { value } = settingOf(read, flag) ?? { value: '' };
    const path = value === '' ? fallback : value;
    if (path === undefined || (cwd === undefined && !path.startsWith('/'))) return undefined;
    return launch.isVisible?.(posix.resolve(cwd ?? '/', path)) === false ? undefined : pathOf(path);
  };
  const name = settingOf(read, 'name') ?? { value: DEFAULTS.name };
  const defaultDataDir = name.value && `${name.value}.etcd`;
  // A script may give etcd a directory that the settings do not show.
  const usesDefault = kind === 'container' && gaps.length === 0 && settingOf(read, 'data-dir') === undefined;
  const dataDir =
    usesDefault && defaultDataDir ? posix.resolve(cwd ?? '/', defaultDataDir) : givenValueOf(read, 'data-dir');
  const isOpen = args.some(
    (arg, at) => known(arg.replace(/=.*/s, '')) === undefined && !/^-[^=]*$/.test(args[at - 1] ?? ''),
  );
  return {
    ...read,
    kind,
    source,
    user,
    files,
    gaps: isOpen ? [...gaps, `${source} has arguments that are known only when etcd starts`] : gaps,
    dataDir: directory('data-dir', defaultDataDir),
    walDir: directory('wal-dir'),
    containerOnlyDirectories: [dataDir, givenValueOf(read, 'wal-dir')]
      .flatMap((path) => path ?? [])
      .filter((path) => launch.isFromNode?.(posix.resolve(cwd ?? '/', path)) === false),
    starter: launch.starter,
    program: launch.program,
    isBefore34: () => runsReleaseBefore34(launch),
    placeOf: launch.placeOf,
    warnings: launch.warnings,
    requiredFolder: launch.requiredFolder,
    secondCommandFile: launch.secondCommandFile,
    env: new Map([...env].flatMap(([variable, { value }]) => (known(value) ? [[variable, value] as const] : []))),
    emptyVariables: [...env].flatMap(([variable, { value }]) => (value === '' ? variable : [])),
    pathOf,
  };
}

/** etcd takes no operands, so a word without a dash is the value of the flag before it. */
export function flagSettings({
  args,
  argFiles,
  source,
}: Pick<Launch, 'args' | 'argFiles' | 'source'>): MemberSetting[] {
  return args.flatMap((arg, at) => {
    const [, flag, inline] = /^--?(\w[\w.-]*)(?:=(.*))?$/s.exec(arg) ?? [];
    if (flag === undefined) return [];
    const next = args[at + 1];
    // A folder lacks its value if a variable is empty, and must then not be taken for a folder named `true`.
    const alone = arg.endsWith('-dir') ? unknown(arg) : 'true';
    const value = inline ?? (next === undefined || /^--?[a-z]/.test(next) ? alone : next);
    return { kind: 'flag', name: `--${flag}`, flag, value: known(value), file: argFiles?.get(arg) ?? source };
  });
}

/** etcd treats an empty variable as unset. */
export const variableSettings = (env: Variables): MemberSetting[] =>
  [...env].flatMap(([name, { value, file }]) => {
    if (!name.startsWith('ETCD_') || value === '') return [];
    const flag = name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-');
    return { kind: 'variable', name, flag, value: known(value), file };
  });

const sectionPrefixes = new Map([
  ['client-transport-security', ''],
  ['peer-transport-security', 'peer-'],
  ['socket-options', 'socket-'],
]);

function keySettings(config: Mapping, file: string): MemberSetting[] {
  const setting = (name: string, flag: string, value: unknown): MemberSetting => {
    const key = { kind: 'key', name, flag, file } as const;
    if (Array.isArray(value)) return { ...key, value: listOf(value).map(textOf).join(','), form: 'list' };
    return { ...key, value: textOf(value), ...(value === null && { form: 'null' }) };
  };
  return Object.entries(config).flatMap(([key, value]) => {
    if (!isMapping(value)) return setting(key, key, value);
    const prefix = sectionPrefixes.get(key) ?? `${key}-`;
    // `allowed-cn` of the peers' section is the flag --peer-cert-allowed-cn.
    const flagOf = (field: string): string =>
      field.startsWith('allowed-') ? `${prefix || 'client-'}cert-${field}` : prefix + field;
    return Object.entries(value).map(([field, inner]) => setting(`${key}.${field}`, flagOf(field), inner));
  });
}
