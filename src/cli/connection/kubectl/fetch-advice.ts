import { type Detail, hint } from '../../../base/advice/message.ts';
import { advice, etcdctl, type PrintedFlags, type ShellCommand, shellQuote, shellWord } from '../../../base/index.ts';
import { type Connection, fileFlags } from '../contexts/connection.ts';
import { formatCsvLine } from '../../flags/csv.ts';
import type { Pod } from './pod.ts';

/**
 * Returns the `context add` command line that stores this connection with some flags changed.
 * @param contextName the context that has exactly this connection, if any; it keeps its protection and password
 */
export function contextCommand(
  pod: Pod,
  connection: Connection,
  contextName: string | undefined,
  changes: PrintedFlags,
): ShellCommand {
  if (contextName !== undefined) return etcdctl`context add ${contextName} --from=context ${changes}`;
  const { kubeContext, kubeconfig, endpoints, cacert, cert, key, user, insecureSkipTlsVerify } = connection;
  const flags = {
    kubePod: `${pod.namespace}/${pod.name}`,
    kubeContext,
    kubeconfig,
    endpoints: endpoints && formatCsvLine(endpoints),
    cacert,
    cert,
    key,
    user: user?.replace(/:.*/s, ''),
    insecureSkipTlsVerify,
  };
  const given = Object.fromEntries(Object.entries(flags).filter(([, value]) => value));
  return etcdctl`context add ${pod.name} ${{ ...given, ...changes }}`;
}

/** The commands with which a user copies the `pod:` files of a connection from the node. */
export function sshCommands(pod: Pod, connection: Connection, contextName: string | undefined): Detail[] {
  const files = fileFlags.flatMap((flag) => {
    const [, path] = /^pod:(.*)/s.exec(connection[flag] ?? '') ?? [];
    const local = `${contextName ?? pod.name}-${flag}.pem`;
    return path === undefined ? [] : [{ flag, onNode: pod.hostPath(path) ?? path, local }];
  });
  // Pass both the certificate and the key, because --from=context does not accept one without the other.
  const { cert, key } = connection;
  const copies = {
    cert: cert || undefined,
    key: key || undefined,
    ...Object.fromEntries(files.map(({ flag, local }) => [flag, local])),
  };
  return [
    hint`or copy them by SSH:`,
    ...files.map(
      ({ onNode, local }) =>
        `  (umask 077; ssh ${shellWord(pod.node)} sudo cat ${shellWord(shellQuote(onNode))} > ${shellWord(local)})`,
    ),
    advice`  ${contextCommand(pod, connection, contextName, copies)}`,
  ];
}
