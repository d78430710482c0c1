import { setTimeout as sleep } from 'node:timers/promises';
import { inputLimits, limited, readLimited } from '../../../base/index.ts';
import { type Connection, connectionFlags } from '../../contexts/connection.ts';
import { isLayout, presentLayouts, layoutConnection } from '../../contexts/layouts.ts';
import { readPastedText } from '../../contexts/pasted-text.ts';
import type { Context } from '../../program/context.ts';
import { readEnvironment, variableName } from '../../settings/environment.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { globalFlags } from '../../settings/globals.ts';
import { LineReader } from '../../io/input.ts';

/** The values of `--from`. */
export const sources = ['alias', 'context', 'flags', 'k3s', 'kubeadm', 'kubespray', 'openshift', 'rke2'] as const;

/** Returns the connection that the variables give. */
export function connectionOfVariables({ env }: Context['io']): Connection {
  const { values, fatal } = readEnvironment(env, globalFlags, new Map());
  const invalid = connectionFlags.find((flag) => env[variableName(flag)] && !values.has(flag));
  if (invalid !== undefined)
    throw new CliError(ExitCode.Error, fatal ?? `${variableName(invalid)} has an invalid value`);
  return Object.fromEntries([...values].filter(([name]) => connectionFlags.some((flag) => flag === name)));
}

/**
 * Returns the connection of the distribution of Kubernetes that this node belongs to.
 * @param from its name; empty to look for it
 * @param root stands for `/`
 * @throws {CliError} exit code 1 if there is none, or if there are several
 */
export function connectionOfNode(from: string, root: string): Connection {
  if (isLayout(from)) return layoutConnection(from, root);
  const present = presentLayouts(root);
  const [layout] = present;
  if (layout !== undefined && present.length === 1) return layoutConnection(layout, root);
  const found =
    present.length === 0 ? 'no certificates of Kubernetes are on this machine' : `found ${present.join(', ')}`;
  throw new CliError(ExitCode.Error, `which cluster is meant? ${found}`, {
    details: [
      present.length === 0
        ? 'hint: name it with --endpoints, --cacert, --cert and --key, or paste an alias with --from=alias'
        : 'hint: choose one with --from',
    ],
  });
}

/**
 * Reads a connection from an alias or something like it, and says what a context cannot hold.
 * @param text undefined or `-` for stdin
 * @param route whether to ignore or to use the pod of `kubectl exec`; undefined to decide by what works
 */
export async function connectionOfText(
  context: Context,
  text: string | undefined,
  typed: Connection,
  route: 'direct' | 'pod' | undefined,
): Promise<Connection> {
  const { io } = context;
  const bytes = text === undefined || text === '-' ? await pasted(io) : Buffer.from(text);
  const { connection: written, left, wrapper, kubectlExec } = readPastedText(bytes, io.env);
  const routed =
    kubectlExec === undefined || route === 'direct'
      ? undefined
      : await (await import('./through-kubectl.ts')).throughPod(context, written, kubectlExec, typed, route === 'pod');
  const connection = typeof routed === 'object' ? routed : written;
  const reason = typeof routed === 'string' ? ` (${routed})` : '';
  if (Object.keys(connection).length === 0) {
    throw new CliError(ExitCode.Error, `the text says nothing about a connection of etcdctl${reason}`);
  }
  const skipped = (part: string): void => context.note(`Not taken over: ${part}`);
  if (wrapper !== undefined && typeof routed !== 'object') {
    skipped(`${wrapper}: the endpoints and files must be reachable from this machine${reason}`);
  }
  left.forEach(skipped);
  const inherited = connectionFlags.filter((flag) => io.env[variableName(flag)] && connection[flag] === undefined);
  for (const flag of inherited) skipped(`${variableName(flag)}, which is set in the environment but not in the text`);
  return connection;
}

/** An empty line that more input follows within this time is part of the pasted text. */
const PASTE_PAUSE_MS = 300;

async function pasted({ stdin, stderr }: Context['io']): Promise<Buffer> {
  if (!stdin.isTty) return Buffer.from(await readLimited(stdin, inputLimits.pastedText));
  stderr.write('Paste the alias, or a command line with its flags. An empty line ends it.\n');
  const lines = new LineReader(limited(stdin, inputLimits.pastedText), inputLimits.pastedText);
  let text = '';
  for (let line = await lines.next(); line !== undefined; ) {
    text += `${line}\n`;
    line = await (line.trim() === '' ? Promise.race([lines.next(), sleep(PASTE_PAUSE_MS, undefined)]) : lines.next());
  }
  return Buffer.from(text);
}
