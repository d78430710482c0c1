import { checkLimit, hint, inputLimits, printable, readLimited, warning } from '../../../base/index.ts';
import {
  type Connection,
  connectionFlags,
  globalFlags,
  readEnvironment,
  targetFlags,
  variableName,
} from '../../connection/index.ts';
import { recordOf } from '../../../ecosystem/distributions/index.ts';
import { localMemberOf, rootOf } from '../../connection/local/index.ts';
import { type PastedText, readPastedText } from '../../connection/pasted/index.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, commandError } from '../../errors/errors.ts';
import { hasRelativeEndpoint } from './pod-host.ts';
import { throughPod } from './through-kubectl.ts';

/** Returns the connection that the ETCDCTL_* variables describe. */
export function connectionOfVariables({ env }: Context['io']): Connection {
  const { values, warnings } = readEnvironment(env, globalFlags, new Map());
  const invalid = connectionFlags.find((flag) =>
    warnings.some(({ text }) => text.startsWith(`${variableName(flag)} `)),
  );
  if (invalid !== undefined) throw commandError(`${variableName(invalid)} has an invalid value`);
  return Object.fromEntries([...values].filter(([name]) => connectionFlags.some((flag) => flag === name)));
}

/**
 * Returns the connection to this node's member.
 * @param node `member` is the member's name, or empty to search for it.
 * @throws {CliError} exit code 1 if the node has no member, or several
 */
export function connectionOfNode(
  context: Context,
  node: { member: string; root: string },
  typed: Connection,
): Connection {
  const search = { root: rootOf(node.root || context.io.nodeRoot), member: node.member, acceptsCertificates: true };
  const { connection, definition, distribution, summary, warnings } = localMemberOf(context.io, search, typed);
  context.inform(summary);
  for (const each of warnings) context.inform(each);
  if (/\/proc\/\d+\/root\//.test([connection.cacert, connection.cert].join())) {
    context.report(
      warning`the certificates are inside the etcd container, so the context stops working when that etcd process exits`,
    );
  }
  const { metricsUrls: _, ...withoutMetrics } = connection;
  if (targetFlags.some((flag) => typed[flag] !== undefined)) return withoutMetrics;
  // A context describes the whole cluster, so it takes the endpoints of all members if the distribution lists them.
  const { endpointsVariable } = recordOf(distribution);
  const all = endpointsVariable && definition?.env.get(endpointsVariable);
  return all === undefined ? connection : { ...connection, endpoints: all.split(',') };
}

/**
 * Reads a connection from an alias or similar shell text, and reports any settings that a context cannot store.
 * @param text undefined or `-` for stdin
 * @param route for a `kubectl exec` alias: whether to connect directly or through the pod. If undefined, a way that
 * works is chosen.
 */
export async function connectionOfText(
  context: Context,
  text: string | undefined,
  typed: Connection,
  route: 'direct' | 'pod' | undefined,
): Promise<Connection> {
  const { io } = context;
  const bytes = text === undefined || text === '-' ? await pasted(io) : Buffer.from(text);
  const read = readPastedText(bytes, io.env);
  const { connection: written, left, wrapper, kubectlExec } = read;
  if (route !== 'direct') refuseOtherProgram(read, typed, route === 'pod');
  const routed =
    kubectlExec === undefined || route === 'direct'
      ? undefined
      : await throughPod(context, written, kubectlExec, typed, route === 'pod');
  const connection = routed?.kind === 'pod' ? routed.connection : written;
  const reason = routed?.kind === 'direct' ? ` (${routed.reason})` : '';
  if (Object.keys(connection).length === 0) {
    throw commandError(`the pasted text contains no etcdctl connection settings${reason}`);
  }
  const skipped = (part: string): void => context.report(`Not stored in the context: ${part}`);
  if (wrapper !== undefined && routed?.kind !== 'pod') {
    skipped(`${wrapper}: the endpoints and files must be reachable from this machine${reason}`);
  }
  left.forEach(skipped);
  const inherited = connectionFlags.filter((flag) => io.env[variableName(flag)] && connection[flag] === undefined);
  for (const flag of inherited) skipped(`${variableName(flag)}, which is set in the environment but not in the text`);
  return connection;
}

/**
 * A context stores only the connection. After another program, a loopback or missing endpoint may mean another etcd than
 * it does on this machine, and `kubectl exec` may enter another pod.
 * @param typed the flags of `context add`. A pod with its cluster says which etcd is meant. Without `kubectl exec`, an endpoint does too.
 * @param needsPod true if the context is to connect through kubectl in any case
 */
function refuseOtherProgram(text: PastedText, typed: Connection, needsPod: boolean): void {
  const { otherProgram, connection, kubectlExec } = text;
  // The other program may have selected kubectl's context or namespace, so a pod's name alone does not answer the refusal.
  const namesPod = /\/|^auto$/.test(typed.kubePod ?? '') && Boolean(typed.kubeContext || typed.kubeconfig);
  if (otherProgram === undefined || namesPod) return;
  if (kubectlExec === undefined && !hasRelativeEndpoint(connection, typed)) return;
  const choices = [
    ...(kubectlExec === undefined ? ['--endpoints=URL with an address that this machine can reach'] : []),
    '--kube-pod=NAMESPACE/POD with --kube-context=NAME',
    ...(needsPod ? [] : ['--direct to connect from this machine']),
  ];
  throw badArgs(`the text has "${printable(otherProgram)}" before etcdctl, which may lead to another cluster`, [
    hint`to say which etcd you mean, give ${choices.join(', or ')}`,
  ]);
}

/** An empty line ends the input, unless more input follows within this time, as it does during a paste. */
const PASTE_PAUSE_MS = 300;

async function pasted({ stdin, stderr }: Context['io']): Promise<Buffer> {
  if (!stdin.isTty) return Buffer.from(await readLimited(stdin, inputLimits.pastedText));
  // oxlint-disable-next-line messages/no-stderr-write -- this is a prompt
  stderr.write('Paste the alias, or a command line with its flags. Finish with an empty line.\n');
  let [text, line] = ['', ''];
  do {
    line = await stdin.readLine(inputLimits.pastedText, line !== '' && line.trim() === '' ? PASTE_PAUSE_MS : undefined);
    text += line;
    checkLimit(text.length, inputLimits.pastedText);
  } while (line.endsWith('\n'));
  return Buffer.from(text);
}
