import { compareBytes, etcdctl, hint, quote, rawText } from '../../../base/index.ts';
import { Spool } from '../../../base/files/spool.ts';
import { SpooledList } from '../../../base/files/spooled-list.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import { type Deletion, deleteUnchanged, deletionPacking } from '../../../operations/key-edits/index.ts';
import { parseGlob } from '../../../operations/glob/index.ts';
import { readMatches } from '../../../operations/list/index.ts';
import { openKeyReader } from '../../../operations/keys/index.ts';
import type { KeyValue, ResponseHeader } from '../../../protocol/wire/index.ts';
import { hintAtGlobSyntax } from '../../command-parts/glob.ts';
import { readDependencies } from '../../command-parts/key-reading.ts';
import { keyCount, stopError } from '../../command-parts/outcome.ts';
import { rangesOf, showUndo, wordsFor } from '../../command-parts/undo-hint.ts';
import { WayBack } from '../../command-parts/way-back.ts';
import { commandError } from '../../errors/errors.ts';
import { confirm } from '../../io/confirm.ts';
import { spoolOptions } from '../../io/spooled-output.ts';
import type { Context } from '../../program/context.ts';

interface Options {
  readonly prevKv: boolean;
  readonly dryRun: boolean;
  /** Whether the user confirmed with --range that many keys may be deleted. */
  readonly isAnnounced: boolean;
}

/** Deletes the keys that match a pattern at one revision. */
export function deleteMatches(context: Context, pattern: string, options: Options): Promise<void> {
  const spool = new Spool(spoolOptions(context.io));
  return deleteWith(context, spool, pattern, options).finally(() => spool.close());
}

async function deleteWith(context: Context, spool: Spool, pattern: string, options: Options): Promise<void> {
  const { io, print, settings } = context;
  const glob = parseGlob(pattern);
  const reading = readDependencies(context);
  const reader = await openKeyReader(reading, glob.range.key);
  const matched = new SpooledList(deletionPacking, spool);
  const pairs = new Map<string, KeyValue>();
  let header: ResponseHeader | undefined;
  for await (const page of readMatches(reader.range, glob, { values: options.prevKv ? Infinity : 0 })) {
    ({ header } = page);
    for (const { key, mod_revision: modRevision } of page.kvs) matched.push({ key, modRevision, value: undefined });
    if (options.prevKv) for (const kv of page.kvs) pairs.set(rawText(kv.key), kv);
  }
  if (options.dryRun || matched.length === 0) {
    print.del({ header, deleted: BigInt(matched.length), prev_kvs: [...pairs.values()] });
    if (matched.length === 0) hintAtGlobSyntax(context);
    if (options.dryRun) context.inform('nothing was deleted (--dry-run)');
    return;
  }
  if (settings.context?.isProtected === true && !options.isAnnounced) {
    const text = `This deletes ${keyCount(matched.length)} matching ${quote(pattern)} on ${settings.context.name}. Go on?`;
    await confirm(io, settings.yes, { text });
  }
  let deleted = 0;
  const previous: KeyValue[] = [];
  const onDeleted = (batch: readonly Deletion[]): void => {
    deleted += batch.length;
    previous.push(...batch.flatMap(({ key }) => pairs.get(rawText(key)) ?? []));
  };
  const writing = { ...reading, inspector: createInspector(settings.client) };
  const wayBack = new WayBack(context, () => rangesOf(matched.items()));
  const run = { revision: header?.revision ?? 0n, start: () => wayBack.begin(), onDeleted };
  const outcome = await deleteUnchanged(writing, matched.items(), run);
  const { revisions, contended, stop } = outcome;
  previous.sort((a, b) => compareBytes(a.key, b.key));
  const revision = revisions.at(-1) ?? run.revision;
  print.del({ header: header && { ...header, revision }, deleted: BigInt(deleted), prev_kvs: previous });
  if (!wayBack.showIfUncertain(outcome))
    showUndo(context, revisions, wordsFor(glob.prefix, glob.range.range_end.length > 0));
  const again = etcdctl`del ${pattern} --glob`;
  if (stop !== undefined) {
    const progress = `del stopped after ${deleted} of ${keyCount(matched.length)}`;
    throw stopError(stop, { progress, hints: [hint`to continue: ${again}`], signal: io.interrupts() });
  }
  if (contended.count === 0) return;
  throw commandError('some keys were not deleted', [
    ...contended.lines('keys that other clients wrote meanwhile'),
    hint`to delete them too: ${again}`,
  ]);
}
