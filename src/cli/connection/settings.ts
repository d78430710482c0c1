import type { PrintedConnection } from '../../base/advice/render.ts';
import type { ClientConfig, ClientDeps } from '../../client/index.ts';
import type { StoredContext } from './contexts/connection.ts';
import { CliError, validValues } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import type { GlobalValues } from './globals.ts';
import type { LocalMember } from '../../host/machine/index.ts';
import type { Route } from './kubectl/route.ts';
import { type Format, formats, METRICS_FORMAT } from '../printers/printer.ts';

/** The input for the settings: the global flags merged with the environment, and the names of those that were set. */
export interface SettingsSource {
  readonly flags: GlobalValues;
  readonly set: ReadonlySet<string>;
  /** The lists of a repeated `--endpoints`, if they differ. */
  readonly endpointLists?: readonly (readonly string[])[] | undefined;
  /** What the command does with its cluster. The default is `read`. */
  readonly use?: 'read' | 'save' | 'write' | undefined;
  /** Whether a write with only a certificate may go to the default endpoint, although another context is current. */
  readonly mayUseDefault?: boolean | undefined;
  /** Whether the line is a check that Go's etcdctl lacks. */
  readonly isOwnCheck?: boolean | undefined;
  readonly isV2?: boolean | undefined;
  /** Whether the command goes on if the pod of `--kube-pod` is not running. */
  readonly examinesStoppedPod?: boolean | undefined;
  /** Whether the command has `-w prometheus`. */
  readonly hasMetrics?: boolean | undefined;
  /** Runs before the password of the login is read from stdin. */
  readonly beforeLoginPrompt?: () => Promise<unknown>;
  /** Becomes a part of the settings, unless the connection goes through kubectl. */
  readonly suggestion?: Settings['suggestion'];
}

/** The validated settings from flags, environment and defaults. */
export interface Settings {
  readonly format: Format;
  readonly hex: boolean;
  readonly debug: boolean;
  readonly commandTimeoutMs: number;
  /** Whether `--command-timeout` or its variable was set. */
  readonly hasExplicitTimeout: boolean;
  /** Whether `--only-endpoints` or its variable has chosen the endpoints. */
  readonly hasOnlyEndpoints?: boolean;
  /** Whether `--yes` answers the questions of `confirm`. */
  readonly yes: boolean;
  readonly client: ClientConfig;
  /** Set if the connection goes through kubectl. */
  readonly route?: Route;
  /** The context that the connection is from, if there is one. */
  readonly context?: StoredContext;
  /** The member that `--local` has found. */
  readonly local?: LocalMember;
  /** Returns an additional hint after a failed connection. */
  readonly suggestion?: NonNullable<ClientDeps['suggestion']>;
}

/** The flags on the command line, with their values. */
export type Typed = ReadonlyMap<string, unknown>;

/** The source of a command's connection: this node's member, a context, or flags and variables. */
export interface Choice {
  /** Reads files, asks for a password, and runs kubectl, as far as this source needs that. */
  settings(): Promise<Settings>;
  /** Returns the connection of suggested commands. The settings can make it more exact. */
  readonly printed: (settings?: Settings) => PrintedConnection;
}

/** The settings of a command that does not contact a cluster. */
export const defaultSettings: Settings = {
  format: 'simple',
  hex: false,
  debug: false,
  commandTimeoutMs: 5000,
  hasExplicitTimeout: false,
  yes: false,
  client: {
    endpoints: [],
    dialTimeoutMs: 2000,
    keepAliveTimeMs: 2000,
    keepAliveTimeoutMs: 6000,
    maxRequestBytes: 0,
    maxReceiveBytes: 0,
  },
};

export const UNSUPPORTED_FORMAT = 'unsupported output format';

const FORMAT_SYNONYMS = new Map<string, Format>([
  ['yml', 'yaml'],
  ['wide', 'table'],
  ['text', 'simple'],
  ['plain', 'simple'],
]);

/**
 * Converts the value of `--write-out` to a format.
 * @param hasMetrics whether the command has `-w prometheus`
 * @throws {CliError} exit code 4 if the format is not supported
 */
export function formatOf(text: string, hasMetrics = false): Format {
  const all: readonly Format[] = hasMetrics ? [...formats, METRICS_FORMAT] : formats;
  const format = all.find((known) => known === text);
  if (format !== undefined) return format;
  const lower = text.toLowerCase();
  const meant = FORMAT_SYNONYMS.get(lower) ?? all.find((known) => lower !== '' && known.startsWith(lower));
  const details = [...(meant === undefined ? [] : [`did you mean -w ${meant}?`]), ...validValues(all, 'formats')];
  throw new CliError(ExitCode.BadFeature, UNSUPPORTED_FORMAT, { details });
}

/** Whether a format prints a single machine-readable document. */
export const isDocument = (format: string): boolean => ['json', 'yaml', METRICS_FORMAT].includes(format);
