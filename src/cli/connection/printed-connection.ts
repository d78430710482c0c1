import type { PrintedConnection } from '../../base/advice/render.ts';
import { connectionFlags, kubeFlags } from './contexts/connection.ts';
import { formatCsvLine } from '../flags/csv.ts';
import type { Io } from '../io/io.ts';
import type { SettingsSource } from './settings.ts';
import { distinctEndpoints } from './endpoint-lists.ts';

/**
 * Returns the flags with which a suggested command reaches the same cluster, even in a shell with other variables or
 * another current context. Passwords and tokens are left out.
 * @param set the flags to repeat. With a context, only the flags on the command line. Otherwise also the flags set by
 * variables.
 * @param context the name of the context in effect; empty for none
 */
export function printedConnection(
  { env, isKubectlPlugin }: Io,
  { flags, set, endpointLists }: Pick<SettingsSource, 'flags' | 'set' | 'endpointLists'>,
  context: string,
): PrintedConnection {
  const printed: Record<string, string | string[] | true> = context === '' ? {} : { context };
  for (const name of connectionFlags) {
    if (!set.has(name) || name === 'password' || name === 'authJwtToken') continue;
    const value = flags[name];
    if (name === 'user') printed[name] = flags.user.replace(/:.*/s, '');
    // Lists that may name different clusters stay apart, so that our own commands notice that.
    else if (name === 'endpoints')
      printed[name] = endpointLists?.map(formatCsvLine) ?? formatCsvLine(distinctEndpoints(flags.endpoints));
    else printed[name] = typeof value === 'object' ? formatCsvLine(value) : value === true || String(value);
  }
  // If this run bypassed the current context, the suggested command needs an empty `--context` to bypass it too.
  const isTurnedOff =
    env['ETCDCTL_CONTEXT'] !== undefined || ['context', ...connectionFlags].some((name) => set.has(name));
  if (Object.keys(printed).length === 0 && isTurnedOff) printed['context'] = '';
  if (set.has('local') && !flags.local && env['ETCDCTL_LOCAL']) printed['local'] = 'false';

  const program = isKubectlPlugin === true ? ['kubectl', 'etcdctl'] : ['etcdctl'];
  const kubeconfig = flags.kubeconfig === '' && kubeFlags.some((name) => flags[name]) ? env['KUBECONFIG'] : undefined;
  const kubectl =
    flags.kubePod === '' ? {} : { kubectl: printedKubectl(flags.kubeContext, kubeconfig ?? flags.kubeconfig) };
  if (!kubeconfig) return { program, flags: printed, ...kubectl };
  if (isFileList(kubeconfig))
    return { program: ['env', `KUBECONFIG=${kubeconfig}`, ...program], flags: printed, ...kubectl };
  return { program, flags: { ...printed, kubeconfig }, ...kubectl };
}

/** The variable KUBECONFIG can name several files, the flag only one. */
const isFileList = (kubeconfig: string): boolean => /[:;]/.test(kubeconfig.slice(2));

function printedKubectl(context: string, kubeconfig: string): NonNullable<PrintedConnection['kubectl']> {
  const flags = { context: context || undefined };
  if (isFileList(kubeconfig)) return { launcher: ['env', `KUBECONFIG=${kubeconfig}`], flags };
  return { launcher: [], flags: { kubeconfig: kubeconfig || undefined, ...flags } };
}
