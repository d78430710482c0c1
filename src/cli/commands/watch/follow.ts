import { quote } from '../../../base/index.ts';
import type { WatchApi, WatchUpdate } from '../../../client/index.ts';
import type { Event } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import { SilentExit } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { showsRemarks } from '../../io/audience.ts';
import type { UpdatePrinter } from '../../command-parts/values/print.ts';
import type { WatchOrder } from './request.ts';

/**
 * Prints the updates of a watch and runs the command for each event, until the server cancels the
 * watch or `isLast` returns true.
 * @throws {SilentExit} exit code 1 if the command fails
 */
export async function follow(
  context: Context,
  watch: WatchApi,
  { spec, exec }: WatchOrder,
  { print, needsPrevious }: UpdatePrinter,
  isLast: (update: WatchUpdate) => boolean = () => false,
  options?: Parameters<WatchApi['watch']>[1],
): Promise<void> {
  // A script that starts at the compacted revision gets no line that Go's etcdctl does not print.
  const checked = { checksStart: showsRemarks(context.io), ...options };
  for await (const update of watch.watch(needsPrevious ? { ...spec, prevKv: true } : spec, checked)) {
    if (update.canceled) noteCancellation(context, update);
    if (update.isProgressNotify) context.print.outcome(`progress notify: ${update.header?.revision ?? 0n}\n`);
    await print(update);
    if (exec.length > 0) await runForEach(context, exec, update);
    if (isLast(update)) return;
  }
}

function noteCancellation(context: Context, { cancelReason, error }: WatchUpdate): void {
  context.note(`watch was canceled (${cancelReason})`);
  for (const line of error?.lines() ?? []) context.note(`  ${line}`);
}

async function runForEach(context: Context, exec: readonly string[], update: WatchUpdate): Promise<void> {
  for (const event of update.events) {
    const { code, signal, startError } = await context.io.runChild(exec, { env: eventEnvironment(update, event) });
    if (code === 0) continue;
    const reason = startError ?? (signal === undefined ? `exit status ${code}` : `signal: ${signal}`);
    context.note(`command [${exec.map((word) => quote(word)).join(' ')}] error (${reason})`);
    throw new SilentExit(ExitCode.Error);
  }
}

const typeNames = ['PUT', 'DELETE'] as const;
const nothing = new Uint8Array();

/** The environment of the command. Values are quoted like Go's %q, because keys and values can contain any bytes. */
const eventEnvironment = (update: WatchUpdate, { type, kv }: Event): Record<string, string> => ({
  ETCD_WATCH_REVISION: String(update.header?.revision ?? 0n),
  ETCD_WATCH_EVENT_TYPE: quote(typeNames[type]),
  ETCD_WATCH_KEY: quote(kv?.key ?? nothing),
  ETCD_WATCH_VALUE: quote(kv?.value ?? nothing),
});
