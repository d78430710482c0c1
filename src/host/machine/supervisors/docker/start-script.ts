/** Works out how etcd is started in a container whose entry point is a script. The script is not read or run. */
import { join, posix } from 'node:path';
import { attempt } from '../../../../base/index.ts';
import { distributionOfMember, type DistributionRecord, recordOf } from '../../../../ecosystem/distributions/index.ts';
import { type EtcdCall, findEtcd, isEtcdProgram } from '../../definition/command-line.ts';
import type { Launch, MemberDefinition, Variables } from '../../definition/definition.ts';
import type { MemberSetting } from '../../facts/index.ts';
import { exists, statOf } from '../../files/node-root.ts';
import type { DockerContainer } from './containers.ts';
import type { ContainerFiles } from './files.ts';

export interface Call extends EtcdCall, Pick<Launch, 'gaps' | 'warnings' | 'writtenKeys'> {
  /** Why the script may give etcd another data directory than the call shows. */
  readonly doubt?: string;
}

export interface Entry {
  /** The container's program and its arguments. */
  readonly words: readonly string[];
  readonly env: Variables;
  readonly image: string;
  readonly source: string;
  readonly files: ContainerFiles;
}

type Scripts = NonNullable<DistributionRecord['image']>;

/** An image's entry point is often a script that prepares the container, and then runs its arguments. */
export function callThroughScript(entry: Entry): Call | undefined {
  const { words, env, image, source } = entry;
  const [program = '', ...args] = words;
  if (!/\.sh$|entrypoint/.test(posix.basename(program))) return undefined;
  const isEtcdImage = /(^|\/)etcd(:|@|$)/.test(image) || program.includes('/etcd/');
  const runsDefault = args.length === 0 || /^-|\/run\.sh$/.test(args[0] ?? '');
  const byDefault = isEtcdImage && runsDefault ? { args, env } : undefined;
  const found = isEtcdProgram(args[0] ?? '') ? findEtcd(args, env, source) : byDefault;
  if (found === undefined) return undefined;

  const call = { ...found, gaps: [`${source} starts etcd through a script`] };
  const doubt = `${source} starts etcd through the script ${program}, which may choose another directory`;
  const distribution = distributionOfMember({
    dataDir: undefined,
    certFile: undefined,
    variables: env,
    runsApart: true,
  });
  const scripts = distribution && recordOf(distribution).image;
  if (scripts === undefined) return { ...call, doubt };
  // An older image, or a script of the user's, may leave the container's own variables alone.
  if (!words.slice(0, 2).some((word) => posix.dirname(word) === scripts.folder))
    return { ...call, env: withDefaults(env, { ...scripts.defaults, ...scripts.fixed }, source), doubt };
  const isOwnProgram = posix.dirname(program) === scripts.folder;
  return withConfigFile({ ...call, ...variablesOf(scripts, entry), ...(!isOwnProgram && { doubt }) }, scripts, entry);
}

function withDefaults(env: Variables, defaults: Scripts['defaults'], file: string): Variables {
  const missing = Object.entries(defaults).filter(([name]) => !env.get(name)?.value);
  return new Map([...env, ...missing.map(([name, value]) => [name, { value, file }] as const)]);
}

function variablesOf({ fixed, defaults }: Scripts, { env, source }: Entry): Pick<Call, 'env' | 'warnings'> {
  const others = new Map([...env].filter(([name]) => !Object.hasOwn(fixed, name)));
  const warnings = Object.entries(fixed).flatMap(([name, value]) => {
    const given = env.get(name)?.value;
    const isInVain = given && posix.resolve('/', given) !== value;
    return isInVain ? `${name}=${given} has no effect in ${source}, because its image always uses ${value}` : [];
  });
  return { env: withDefaults(others, { ...defaults, ...fixed }, source), warnings };
}

/** With a configuration file, etcd ignores its variables, and so also the image's data directory. */
function withConfigFile(call: Call, { folder, config }: Scripts, { words, env, source, files }: Entry): Call {
  if (!words.includes(`${folder}/${config.script}`)) return call;
  const writtenKeys = [...env].flatMap(([name, { value }]): MemberSetting | [] => {
    const flag = config.flagOf(name);
    return flag === undefined || value === '' ? [] : { kind: 'key', name, flag, value, file: source };
  });
  const isReadable = files.canRead(config.file);
  if (writtenKeys.length > 0 || (isReadable && attempt(() => exists(files.pathOf(config.file)))))
    return { ...call, args: [`--config-file=${config.file}`, ...call.args], writtenKeys };
  if (isReadable) return call;
  return { ...call, doubt: `the image of ${source} cannot be read, and may have the file ${config.file}` };
}

/**
 * Whether etcd has used a data directory in the container's latest run. Each start of etcd writes to its database, and
 * creates a file in the folder of its log.
 */
export function wasUsedInLatestRun({ dataDir }: MemberDefinition, container: DockerContainer): boolean {
  const { startedMs, finishedMs = 0, state } = container;
  if (dataDir === undefined || startedMs === undefined) return false;
  const untilMs = state !== 'running' && finishedMs >= startedMs ? finishedMs : Number.POSITIVE_INFINITY;
  return ['member/snap/db', 'member/wal'].some((path) => {
    const writtenMs = attempt(() => statOf(join(dataDir, path))?.mtimeMs) ?? 0;
    return writtenMs >= startedMs && writtenMs <= untilMs;
  });
}
