import { formatMs } from '../../base/index.ts';
import { withoutPassword } from '../../base/etcd/endpoint-passwords.ts';
import type { Io } from '../io/io.ts';
import { kubeFlags } from './contexts/connection.ts';
import { variableName } from './environment.ts';
import { globalFlags, type GlobalValues, localSpecs } from './globals.ts';

/** Flags that Go's etcdctl lacks. --debug shows them only if they are set. */
const ownFlags: readonly string[] = [
  ...kubeFlags,
  ...Object.keys(localSpecs),
  'onlyEndpoints',
  'metricsUrls',
  'context',
  'yes',
];

/** Prints the settings that --debug shows first: one line per variable name, with secrets masked. */
export function printEffective(io: Io, flags: GlobalValues): void {
  const settings: Readonly<Record<string, unknown>> = flags;
  for (const [name, { typeName }] of Object.entries(globalFlags).sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (ownFlags.includes(name) && ['', 'false'].includes(String(settings[name]))) continue;
    const shown = isSecret(name) && settings[name] !== '' ? '***' : valueText(settings[name], typeName);
    // oxlint-disable-next-line messages/no-stderr-write -- this is Go's text
    io.stderr.write(`${variableName(name)}=${shown}\n`);
  }
}

/** Formats a value as Go does: a list in brackets, a duration such as `5s`. */
function valueText(value: unknown, typeName: string): string {
  if (Array.isArray(value)) return `[${value.map(String).map(withoutPassword).join(' ')}]`;
  return typeName === 'duration' ? formatMs(Number(value)) : String(value);
}

const isSecret = (name: string): boolean => name === 'password' || name === 'authJwtToken' || name === 'user';
