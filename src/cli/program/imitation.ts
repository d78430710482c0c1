/**
 * Decides whether a command line imitates the release that we replace. It does so only if that release accepts the line,
 * because every other line was written for this program, and relies on our own behaviour.
 */
import { variableName } from '../connection/index.ts';
import { flagName } from '../flags/index.ts';
import type { ReplacedRelease } from '../io/run.ts';
import type { Io } from '../io/io.ts';
import { hasTrait, isBefore } from '../io/release-traits.ts';
import type { CommandLine } from './invocation.ts';
import { type Parsed, withFlags } from './program.ts';

/**
 * For each flag that etcdctl 3.3 lacks, the tag from which on all releases have it, and the tag of a backport to an older
 * series. Only the flags of commands with a trait of their own are listed.
 */
const FLAGS_SINCE: Readonly<Record<string, readonly [since: string, backport?: string]>> = {
  '--password': ['3.4.0'],
  '--discovery-srv-name': ['3.4.0'],
  'defrag --cluster': ['3.4.0'],
  'watch --progress-notify': ['3.5.0'],
  'snapshot restore --bump-revision': ['3.5.10', '3.4.27'],
  'snapshot restore --mark-compacted': ['3.5.10', '3.4.27'],
  'snapshot restore --initial-memory-map-size': ['3.5.14'],
  'member list --consistency': ['3.6.0'],
  '--max-recv-bytes': ['3.6.0'],
  '--max-request-bytes': ['3.6.0'],
  '--auth-jwt-token': ['3.7.0'],
};

const GO_FORMATS = ['simple', 'json', 'table', 'fields', 'protobuf'];

const COMMANDS_WITHOUT_FORMAT = [
  'auth disable',
  'auth enable',
  'check datascale',
  'check perf',
  'compaction',
  'defrag',
  'snapshot save',
  'version',
];

const FORMAT_VARIABLE = variableName('writeOut');

function accepts(release: ReplacedRelease, { env }: Io, command: string, { flags, typed }: Parsed): boolean {
  const format = typed.has('writeOut') ? flags['writeOut'] : env[FORMAT_VARIABLE] || 'simple';
  const lacksFlag = typed
    .keys()
    .map(flagName)
    .some((name) => {
      const [since, backport] = FLAGS_SINCE[`--${name}`] ?? FLAGS_SINCE[`${command} --${name}`] ?? [];
      const first = backport?.startsWith(`${release.series}.`) ? backport : since;
      return first !== undefined && isBefore(release, first);
    });
  return !lacksFlag && GO_FORMATS.some((known) => known === format);
}

/** Sets `matchedRelease`, and removes a format that the release would ignore. Go's newest etcdctl must accept the line. */
export function withImitation(line: CommandLine): CommandLine {
  const { io, replaces: matchedRelease } = line;
  const command = line.selected.fullName;
  const isOwnSetting = io.isKubectlPlugin === true || Boolean(io.env['SANDBOX_ETCD_ENDPOINTS']);
  if (matchedRelease === undefined || isOwnSetting || !accepts(matchedRelease, io, command, line)) return line;
  const ignoresFlag = COMMANDS_WITHOUT_FORMAT.includes(command);
  if (!hasTrait(matchedRelease, 'ignoresFormat') || !(ignoresFlag || command === 'snapshot status'))
    return { ...line, matchedRelease };
  return {
    ...(ignoresFlag ? withFlags(line, { writeOut: 'simple' }) : line),
    matchedRelease,
    io: { ...io, env: { ...io.env, [FORMAT_VARIABLE]: undefined } },
  };
}
