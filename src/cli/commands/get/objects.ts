import { etcdctl, hint } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import { isCompacted, type ReadRange } from '../../../client/pages/pages.ts';
import { clusterVersions, connectCurrent, PastReader } from '../../../operations/history/index.ts';
import { clusterKeys, type KeySource } from '../../../operations/source/index.ts';
import type { Init, RangeRequest, ResponseHeader } from '../../../protocol/wire/index.ts';
import type { PackedKeyValues } from '../../../protocol/wire/packed-range.ts';
import { printObjects } from '../../command-parts/values/objects.ts';
import type { PrintRange } from '../../command-parts/values/print.ts';
import type { Context } from '../../program/context.ts';
import { withDetails } from '../../errors/errors.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { withPast } from '../../command-parts/past-reading.ts';
import type { TypedRead, ValueOptions } from '../../command-parts/values/flags.ts';
import type { ObjectOptions, ObjectSource } from '../../command-parts/values/object-source.ts';
import { pageReader, restarting } from './reading.ts';

/** Prints the Kubernetes objects that `get` selects. Returns whether it has found any. */
export function printClusterObjects(
  context: Context,
  options: Omit<ObjectOptions, 'limit'> & { readonly request: Init<RangeRequest>; readonly typed: TypedRead },
  { readRange, addLeases }: Pick<ObjectSource, 'readRange'> & { readonly addLeases: (print: PrintRange) => PrintRange },
): Promise<boolean> {
  const { request, typed, values } = options;
  const print = (): Promise<boolean> => {
    const source = clusterSource(context, request, typed, readRange);
    return printObjects(context, source, { ...options, limit: request.limit ?? 0n }, addLeases);
  };
  return restarting(request, print).catch((error: unknown) => {
    throw withBackupHint(error, typed, values);
  });
}

/** The cluster as a source of Kubernetes objects, at the revision and with the consistency of `request`. */
function clusterSource(
  context: Context,
  { key = new Uint8Array(0), range_end = new Uint8Array(0), revision = 0n, serializable = false }: Init<RangeRequest>,
  { args, flags }: TypedRead,
  readRange: ObjectSource['readRange'],
): ObjectSource {
  let header: ResponseHeader | undefined;
  const range: ReadRange<PackedKeyValues> = async (request) => {
    const response = await pageReader(context, { serializable })(request);
    header ??= response.header;
    return response;
  };
  const keysAt = (at: bigint): KeySource => clusterKeys({ access: clusterAccess(context) }, () => ({ range }), at);
  return {
    store: keysAt(revision),
    current: revision > 0n ? keysAt(0n) : undefined,
    isSnapshot: false,
    revision: revision > 0n ? revision : 0n,
    range: { key, range_end },
    async versions(keys, matches) {
      const store = await connectCurrent(clusterAccess(context), keys);
      return withPast(context, {}, (past) => clusterVersions(new PastReader(store, { past }))(keys, matches));
    },
    // The suggested command includes `--rev`, so that it still reads the original objects after the user has recreated
    // them.
    command: (form) => etcdctl`get ${args} ${{ ...flags, rev: revision > 0n ? revision : header?.revision, ...form }}`,
    header: () => header,
    readRange: (receive) =>
      readRange((response) => {
        header ??= response.header;
        return receive(response);
      }),
  };
}

/**
 * If `--manifest` asks for a compacted revision, suggests reading a backup. The usual hint to use a newer revision
 * would not help to recover deleted objects.
 */
function withBackupHint(error: unknown, { args, flags }: TypedRead, values: ValueOptions): unknown {
  if (values.form !== 'manifest' || !(error instanceof ClientError) || !isCompacted(error)) return error;
  const form = values.isFieldManagers ? { fieldManagers: true } : { manifest: true };
  const command = etcdctl`snapshot get BACKUP ${args} ${{ ...flags, rev: undefined, ...form }}`;
  const details = [
    ...error.explanations.map(({ cause }) => cause),
    hint`read the objects from a backup of that time: ${command}`,
  ];
  return withDetails(error, details);
}
