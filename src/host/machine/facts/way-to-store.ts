import { join } from 'node:path';
import type { LocalNode, OtherStore } from './local-node.ts';
import { givenValueOf } from './settings.ts';

/** Decides how the member's next start gets another store's database and log. `target` is that start's data directory. */
export function wayToStore({ settings, isGenerated, data, nextData }: LocalNode, store: OtherStore) {
  const target = (nextData ?? data)?.path ?? 'DATA-DIR';
  const isSameLog = store.walDir === givenValueOf(settings, 'wal-dir');
  // etcd may have started the log of a new store where the old log was.
  const isTaken = isSameLog && store.walDir && Number(data?.createdAt?.()) > store.changedAt.getTime();
  const log = store.isLogLost || isTaken ? 'lost' : isSameLog ? 'same' : 'elsewhere';
  if (join(target, 'member') === store.memberDir) return { way: 'in-place', log, target } as const;
  if (store.dataDir === undefined || isGenerated) return { way: 'move', log, target } as const;
  return { way: ['pod', 'container'].includes(settings.kind) ? 'mount' : 'setting', log, target } as const;
}
