import type { LogEvent } from '../../base/index.ts';
import { bcryptCostOr } from '../auth/index.ts';
import { checkSettings, readRetention } from './check-settings.ts';
import type { CommandLine } from './flags/command-line.ts';
import { type FileValues, readConfigFile } from './flags/config-file.ts';
import { readEnvironment } from './flags/environment.ts';
import { replacementFor } from './flags/former.ts';
import { GATES, type GateName } from './flags/gates.ts';
import { authFlags, securityFlags } from './flags/security.ts';
import { environmentName, FLAGS } from './flags/table.ts';
import { FlagValues } from './flags/values.ts';
import { defaultHost } from './default-host.ts';
import { readSettings } from './read-settings.ts';
import type { ServerSettings } from './settings.ts';
import { warnAboutGuards } from './tls/guards.ts';

export interface Configuration {
  readonly settings: ServerSettings;
  /** Messages about the settings, to be logged once the logger exists. */
  readonly notes: readonly LogEvent[];
}

export interface Sources {
  readonly commandLine: CommandLine;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** @throws if the file cannot be read */
  readonly readFile: (path: string) => string;
}

/**
 * Reads the settings. If there is a configuration file, only the file is used. Otherwise the command line takes
 * precedence over the environment, and the environment over the defaults.
 * @throws EnvironmentError, ConfigFileError, SettingsError, and the errors of `readFile`
 */
export function configure({ commandLine, env, readFile }: Sources): Configuration {
  const path = commandLine.configFile ?? env['ETCD_CONFIG_FILE'] ?? '';
  const { values, notes } =
    path === '' ? fromCommandLine(commandLine, env) : fromFile(readConfigFile(readFile(path)), path, commandLine, env);
  const settings = readSettings(values, () => defaultHost(readFile));
  checkSettings(settings, values);
  readRetention(values.text('auto-compaction-mode'), settings.autoCompaction.retention);
  return { settings, notes: [...notes, ...adviceOn(settings, values)] };
}

interface Found {
  readonly values: FlagValues;
  readonly notes: readonly LogEvent[];
}

function fromCommandLine(commandLine: CommandLine, env: Sources['env']): Found {
  const found = readEnvironment(env, commandLine.values);
  return { values: new FlagValues(new Map([...found.values, ...commandLine.values])), notes: found.notes };
}

function fromFile(file: FileValues, path: string, commandLine: CommandLine, env: Sources['env']): Found {
  const message =
    'loaded server configuration, other configuration command line flags and environment variables will be ignored if provided';
  const notes: LogEvent[] = [{ level: 'info', message, fields: { path } }, ...file.notes];
  for (const { name } of [...securityFlags, ...authFlags]) {
    if (commandLine.values.has(name) || env[environmentName(name)])
      notes.push({ level: 'warn', message: 'the configuration file replaces the flag', fields: { flag: `--${name}` } });
  }
  return { values: new FlagValues(file.values, file.clientCommonNames), notes };
}

/** Returns etcd's warnings about the settings, and warnings about settings that have no effect here. */
function adviceOn(settings: ServerSettings, values: FlagValues): LogEvent[] {
  const advice: LogEvent[] = [];
  const warn = (message: string, fields: LogEvent['fields'] = {}): void =>
    void advice.push({ level: 'warn', message, fields });
  if (settings.listenClientHttpUrls.length === 0) {
    warn('Running http and grpc server on single port. This is not recommended for production.');
  }
  if (settings.name === 'default') {
    warn(
      "it isn't recommended to use default name, please set a value for --name. Note that etcd might run into issue when multiple members have the same default name",
      { name: settings.name },
    );
  }
  if (values.isGiven('max-snapshots')) warn('--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8');
  if (values.isGiven('v2-deprecation')) {
    warn(
      '--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input',
    );
  }
  const advertised = [...settings.advertisePeerUrls, ...settings.advertiseClientUrls];
  const given = [...values.urls('initial-advertise-peer-urls'), ...values.urls('advertise-client-urls')];
  const detected = advertised.find((url) => !given.includes(url));
  if (detected !== undefined) {
    advice.push({
      level: 'info',
      message: 'detected default host for advertise',
      fields: { host: new URL(detected).hostname },
    });
  }
  if (!values.isGiven('data-dir')) warn("'data-dir' was empty; using default", { 'data-dir': settings.dataDir });
  if (settings.gates.LeaseCheckpoint && !settings.gates.LeaseCheckpointPersist) {
    warn(
      'Detected that checkpointing is enabled without persistence. Consider enabling feature gate LeaseCheckpointPersist',
    );
  }
  warnAboutGuards(settings, values, warn);
  if (bcryptCostOr(settings.bcryptCost) !== settings.bcryptCost)
    warn('use default bcrypt cost instead of the invalid given cost', { 'given-cost': settings.bcryptCost });
  for (const name of values.formerNames) {
    warn('the flag has another name since 3.7', { flag: `--${name}`, 'use-instead': replacementFor(name) ?? '' });
  }
  for (const { name, initial, support } of FLAGS) {
    if (typeof support === 'string' || !('ignored' in support)) continue;
    if (values.isGiven(name) && values.text(name) !== initial) {
      warn('the flag has no effect here', { flag: `--${name}`, reason: support.ignored });
    }
  }
  for (const [gate, { initial, ...more }] of Object.entries(GATES)) {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the keys of GATES are its own
    if ('noEffect' in more && settings.gates[gate as GateName] !== initial) {
      warn('the feature gate has no effect here', { gate, reason: more.noEffect });
    }
  }
  return advice;
}
