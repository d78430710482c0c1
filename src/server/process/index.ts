/**
 * process/: the `etcd` server process, with etcd's flags, environment variables, configuration file, log and exit
 * codes. The server refuses to start with an etcd flag that it cannot support, and logs a warning for a flag that has
 * no effect.
 */
export { SettingsError, readRetention, type Retention } from './check-settings.ts';
export { type Configuration, configure, type Sources } from './configure.ts';
export { type CommandLine, FlagError, parseCommandLine } from './flags/command-line.ts';
export { ConfigFileError } from './flags/config-file.ts';
export { EnvironmentError } from './flags/environment.ts';
export { helpText } from './help.ts';
export { zapLogger, type LoggerOptions } from './log/zap-json.ts';
export type { ServerSettings, TlsSettings } from './settings.ts';
