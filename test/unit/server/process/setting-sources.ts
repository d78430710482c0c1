/** Gives the same settings to the server as flags, as variables and in a configuration file. */
import { type Configuration, configure } from '../../../../src/server/process/configure.ts';
import { parseCommandLine } from '../../../../src/server/process/flags/command-line.ts';
import { environmentName, findFlag } from '../../../../src/server/process/flags/table.ts';

/** Settings by the names of their flags. */
export type Given = Readonly<Record<string, string | boolean | number | readonly string[]>>;

/** The fields of etcd's two sections for TLS, each with the end of the name of its flag. */
export const FIELDS: Readonly<Record<string, string>> = {
  'cert-file': 'cert-file',
  'key-file': 'key-file',
  'client-cert-file': 'client-cert-file',
  'client-key-file': 'client-key-file',
  'client-cert-auth': 'client-cert-auth',
  'trusted-ca-file': 'trusted-ca-file',
  'auto-tls': 'auto-tls',
  'cert-allowed-cn': 'allowed-cn',
  'cert-allowed-hostname': 'allowed-hostname',
  'skip-client-san-verification': 'skip-client-san-verification',
};

export function fileOf(given: Given): string {
  const sections: Record<string, Record<string, unknown>> = {};
  const others: Record<string, unknown> = {};
  for (const [flag, value] of Object.entries(given)) {
    const field = FIELDS[flag] ?? FIELDS[flag.replace(/^(peer|client)-/, '')];
    if (field === undefined) others[flag] = value;
    else (sections[`${flag.startsWith('peer-') ? 'peer' : 'client'}-transport-security`] ??= {})[field] = value;
  }
  return JSON.stringify({ ...others, ...sections });
}

export function configureWith(flags: readonly string[], env: Record<string, string> = {}, file = ''): Configuration {
  return configure({ commandLine: parseCommandLine(flags), env, readFile: () => file });
}

/** Returns a function for each source that can express the settings. etcd takes an empty variable for an unset one. */
export function sourcesOf(given: Given): (() => Configuration)[] {
  const texts = Object.entries(given).map(([flag, value]) => [flag, String(value)] as const);
  const env = Object.fromEntries(texts.map(([flag, text]) => [environmentName(flag), text]));
  const sources = [() => configureWith(['--config-file=file'], {}, fileOf(given))];
  if (texts.some(([flag]) => findFlag(flag) === undefined)) return sources;
  sources.push(() => configureWith(texts.map(([flag, text]) => `--${flag}=${text}`)));
  return texts.some(([, text]) => text === '') ? sources : [...sources, () => configureWith([], env)];
}
