/** What `doctor --local` can tell if the node has no member, or a member that cannot be reached from the node. */
import { stepByStep } from '../../../base/advice/advice.ts';
import { advice, type Advice, attempt, etcdctlAt, hint, mapWords } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { wayBack } from '../../../ecosystem/distributions/index.ts';
import { findApiServer } from '../../../host/machine/examine/index.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import { type DoctorOptions, type DoctorReport, diagnoseNode } from '../../../operations/doctor/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { isDocument } from '../../connection/index.ts';
import { localMemberOf, rootOf } from '../../connection/local/index.ts';
import { withDetails } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';
import { advisedNode } from './node-advice.ts';
import { localHost } from './local-host.ts';
import { apiServerTargets } from './api-server.ts';

const CONNECT_TIMEOUT_MS = 1500;

/**
 * Returns undefined if nothing on the node explains why no member can be reached.
 * @throws OperationError `no-member` with a further hint
 */
export async function examineWithoutMember(
  context: Context,
  options: DoctorOptions,
  { localRoot, localMember }: { readonly localRoot: string; readonly localMember: string },
): Promise<DoctorReport | undefined> {
  const startMs = performance.now();
  const root = attempt(() => rootOf(localRoot || context.io.nodeRoot));
  if (root === undefined) return undefined;
  const search = { root, member: localMember };
  const error = failureOf(() => localMemberOf(context.io, search, {}));
  if (error === undefined) return undefined;
  const { client } = context.settings;
  // With endpoints of its own, the search accepts a member that has no address outside its container.
  const local = attempt(() => localMemberOf(context.io, search, { endpoints: [] }));
  const node = local?.isIsolated ? advisedNode(local, client, CONNECT_TIMEOUT_MS) : undefined;
  const apiServer =
    error instanceof OperationError && error.reason === 'no-member' ? apiServerTargets(root) : undefined;
  const deps = { access: clusterAccess(context), inspector: createInspector(client), apiServer, host: localHost(root) };
  const report = await diagnoseNode(
    { ...deps, print: context.adviser.spans, node: node && { ...node, askPeer: async () => undefined } },
    error,
    options,
    startMs,
  );
  if (report.findings.some(({ fix }) => fix !== undefined)) return report;
  if (apiServer !== undefined && apiServer.servers.length > 0) context.report(hint`${apiServerHint(root)}`);
  else if (error instanceof OperationError && error.reason === 'no-member') {
    // Most hosts without a member never had one, so this hint comes last. A document still has to be printed for the error.
    const remedy = hint`${newHostHint()}`;
    if (isDocument(context.settings.format)) context.report(remedy);
    else throw withDetails(error, [...error.details, { ...remedy, text: mapWords(remedy.text, indentLines) }]);
  }
  return undefined;
}

const indentLines = (words: string): string => words.replaceAll('\n', '\n  ');

function failureOf(search: () => unknown): unknown {
  try {
    search();
    return undefined;
  } catch (error) {
    return error;
  }
}

function newHostHint(): Advice {
  const { steps } = wayBack({ entry: { id: 'ID', hasStarted: true } }, 'new', etcdctlAt({}));
  return advice`if this host was installed again, run doctor on another member's host, which fills in these steps:\n${stepByStep(steps)}`;
}

function apiServerHint(root: string): Advice {
  const { servers = [], caFile, pair } = findApiServer(root) ?? {};
  const flags = { onlyEndpoints: servers.join(','), cacert: caFile, cert: pair?.cert, key: pair?.key };
  return advice`to examine the etcd that this node's API server uses: ${etcdctlAt(flags)`doctor`}`;
}
