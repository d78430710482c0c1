/** Opens the v2 client inside the steps of a v3 command, which choose the cluster and guard it. */
import { readTls } from '../../client/tls/tls.ts';
import { membersApi, TimedOut, Unavailable, V2Client, V2Error } from '../../client/v2/index.ts';
import { globalFlags, type Settings, variableName } from '../connection/index.ts';
import { CliError } from '../errors/errors.ts';
import { formatCsvLine, valuesOf } from '../flags/index.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { type CommandLine, type Start, validate } from '../program/invocation.ts';
import { guarded, open } from '../program/open.ts';
import { TreeCommand } from '../program/program.ts';
import { withChosenEndpoints } from '../program/target/chosen-endpoints.ts';
import { resolve, type Target } from '../program/target/target.ts';
import { type Call, ERROR_PREFIX, V2Exit } from './command.ts';
import { serverError } from './failures.ts';
import { type Globals, limitMs, v2Globals } from './globals.ts';
import type { Typed } from './parse.ts';
import { asV3Settings } from './v3-settings.ts';

const DEFAULT_ENDPOINTS = ['http://127.0.0.1:2379', 'http://127.0.0.1:4001'];

export const connector =
  (
    start: Start & Pick<CommandLine, 'isLenient'>,
    typed: Typed,
    takesV3Flags: boolean,
    onTarget: (target: Target) => void,
  ): Call['connect'] =>
  async ({ changes, syncs = true }, use) => {
    const globals = valuesOf(v2Globals, typed);
    const { flags, env } = asV3Settings(typed, start.io.env, takesV3Flags);
    const io = { ...start.io, env };
    const command = defineCommand({
      usage: '',
      flags: {},
      mutatesCluster: changes,
      options: () => flags.has('onlyEndpoints') || Boolean(env[variableName('onlyEndpoints')]),
      async run(context, isNarrowed) {
        const client = await openClient(context, globals);
        if (syncs && !globals.noSync && !isNarrowed && !hasOwnRoute(context.settings)) await sync(client);
        if (syncs && client.endpoints.length > 1) await preferMemberWithLeader(client);
        if (globals.debug) context.report(`Cluster-Endpoints: ${client.endpoints.join(', ')}`);
        await use(client, context);
      },
    });
    // An alias that has only the certificates of v3 means the default endpoint of v3, with TLS.
    const hasV3Tls = takesV3Flags && (typed.has('cacert') || typed.has('cert') || start.io.env['ETCDCTL_CACERT']);
    const values = valuesOf(globalFlags, hasV3Tls ? flags : new Map([['endpoints', DEFAULT_ENDPOINTS], ...flags]));
    const parsed = {
      args: [],
      argsBeforeDash: undefined,
      flags: values,
      typed: new Map(flags.keys().map((key) => [key, Reflect.get(values, key)])),
      texts: (key: string) =>
        flags.has(key) ? [formatCsvLine(key === 'endpoints' ? values.endpoints : values.onlyEndpoints)] : [],
    };
    const line = { ...start, io, selected: TreeCommand.program(start.tool), command, isV2: true };
    const invocation = await validate({ ...line, ...withChosenEndpoints(io, command, true, parsed) });
    const target = await resolve(invocation);
    onTarget(target);
    const context = await open(invocation, target);
    await guarded(invocation, context, () => command.run(context, invocation.options));
  };

/** A context may lead through a tunnel. The advertised URLs could then belong to another cluster, which no guard has seen. */
const hasOwnRoute = ({ context, route, local }: Settings): boolean => (context ?? route ?? local) !== undefined;

async function openClient(context: Context, { timeout, totalTimeout, debug }: Globals): Promise<V2Client> {
  const { client } = context.settings;
  // Go reports an unusable file before any request.
  if (client.tls && client.endpoints.some((url) => !url.startsWith('http://'))) await readTls(client.tls);
  return new V2Client(client, {
    headerTimeoutMs: limitMs(timeout),
    totalTimeoutMs: limitMs(totalTimeout),
    debug: debug ? (line) => context.report(line) : undefined,
  });
}

/** Replaces the endpoints with the members' client URLs. Most failures are left to the command's own request. */
async function sync(client: V2Client): Promise<void> {
  let urls: string[];
  try {
    urls = (await membersApi(client).list()).flatMap(({ clientUrls }) => clientUrls);
  } catch (error) {
    if (!(error instanceof V2Error)) throw error;
    if (error instanceof TimedOut || (error instanceof Unavailable && error.isUnreachable))
      throw serverError(error, V2Exit.BadConnection);
    return;
  }
  if (urls.length > 0) return client.useEndpoints(urls);
  const lines = [
    'etcd cluster has no published client endpoints.',
    `Try '--no-sync' if you want to access non-published client endpoints(${client.endpoints.join(',')}).`,
    `${ERROR_PREFIX}client: no endpoints available`,
  ];
  throw new CliError(V2Exit.ServerError, lines.join('\n'));
}

/**
 * A member that is cut off from its peers still answers, but has old keys and cannot commit a change. A change is never
 * sent twice, so this read goes from endpoint to endpoint instead, and the client stays with the endpoint that answers it.
 */
async function preferMemberWithLeader(client: V2Client): Promise<void> {
  try {
    await membersApi(client).leader();
  } catch (error) {
    // Without any leader, reads still work, and a change reports its own failure.
    if (!(error instanceof V2Error)) throw error;
  }
}
