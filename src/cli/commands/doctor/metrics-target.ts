/** The label `target` of doctor's metrics. */
import { resolve } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { addressOf } from '../../command-parts/doctor/metrics.ts';
import { chooseContext, globalFlags, kubeFlags, localSpecs, readEnvironment } from '../../connection/index.ts';
import { flagName } from '../../flags/index.ts';
import type { Io } from '../../io/io.ts';
import type { MetricsRequest } from '../../program/command.ts';

/**
 * Names the cluster as the user has named it, such as `prod`, `https://10.0.0.11:2379` or `local`. The cluster's ID
 * would not do, because a failed run has to replace the series of the successful runs, and does not learn the ID.
 */
export function doctorTarget({ env, typed }: MetricsRequest): string {
  const isLocal = Object.keys(localSpecs).some((flag) => typed.get(flag));
  const logs = listOf(typed.get('log')).map((path) => `log=${path === '-' ? path : resolve(path)}`);
  if (logs.length > 0 && !isLocal) return logs.join(' ');
  // `--local` and `--context` override the variables.
  const variables = isLocal || typed.get('context') ? [] : readEnvironment(env, globalFlags, typed).values;
  const values = new Map([...variables, ...typed]);
  const flags = [...Object.keys(localSpecs), 'discoverySrv', ...kubeFlags].flatMap((flag) => {
    const value = values.get(flag);
    if (value === true) return flagName(flag);
    return typeof value === 'string' && value !== '' ? `${flagName(flag)}=${value}` : [];
  });
  const endpoints = listOf(values.get('endpoints')).map((endpoint) => addressOf(endpoint.trim()));
  const context = isLocal || values.get('local') ? '' : contextName(env, typed);
  return [context, ...flags, endpoints.join(',')].filter((word) => word !== '').join(' ') || 'default';
}

const listOf = (value: unknown): string[] => (Array.isArray(value) ? value.map(String) : []);

/** If the current context cannot be read, the run fails and reports the reason. */
const contextName = (env: Io['env'], typed: MetricsRequest['typed']): string =>
  attempt(() => chooseContext(env, typed)) ?? '';
