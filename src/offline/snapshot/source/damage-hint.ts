/** Chooses the advice for an unreadable database, based on the size and content of its file. */
import { basename, dirname, resolve } from 'node:path';
import { advice, type Advice, etcdctl, etcdutl, type FileSystem } from '../../../base/index.ts';
import { isPageHeader } from '../../../storage/bbolt/index.ts';
import { formatOf, headOf } from './packed/formats.ts';
import { isExport, statedSize } from './stream.ts';
import { unusedPath } from './unused-path.ts';

/** How much of a file without meta pages is searched for other pages. */
const SEARCHED_BYTES = 4 * 1024 * 1024;
const PAGE_SIZES = [4096, 16_384, 65_536];

/**
 * @param path a file or a data directory
 * @param fault the `fault` of the SnapshotError or BboltError
 */
export function damageHint(files: FileSystem, path: string, fault: string): Advice {
  const info = files.stat(path);
  const isInMember = basename(path) === 'db' && basename(dirname(resolve(path))) === 'snap';
  if (info?.kind === 'directory') return advice`for advice on how to recover, run: ${etcdutl`inspect ${path}`}`;
  const sources = isInMember ? [resolve(path, '../../..')] : [];
  const salvage = etcdutl`salvage ${path} --output=${unusedPath(files, 'salvaged', '.db', sources)}`;
  const head = headOf(files, path, SEARCHED_BYTES);
  if (isExport(head))
    return advice`this is an export of keys, and not a snapshot. To see what import would write to a running cluster: ${etcdctl`import ${path} --dry-run`}`;
  const format = formatOf(head);
  if (format?.reader || format?.takesIdentity) {
    const copied = fault === 'digest-missing' ? ' accept a copied database with --skip-hash-check,' : '';
    return advice`the snapshot in it is incomplete or damaged; use another copy of it,${copied} or recover its data: ${salvage}`;
  }
  const stated = statedSize(head);
  const isCut = stated > (info?.size ?? 0);
  if (fault === 'digest-missing' && stated > 0 && !isCut)
    return advice`a database copied from a data directory has no digest, and lacks the last writes in the log; accept that with --skip-hash-check, or build a snapshot from the database and the log beside it: ${salvage}`;
  if (isInMember) return advice`recover its data, using the log beside it: ${salvage}`;
  if (info?.size === 0) return 'the file is empty: use another copy of it';
  if (stated === 0 && !hasPages(head))
    return 'this does not look like a snapshot or database of etcd; if it is encrypted or encoded, decode it first';
  if (isCut)
    return advice`the file was cut short at ${String(info?.size)} of ${stated} bytes; use another copy of it, or recover what is left: ${salvage}`;
  const asItIs = fault === 'digest-wrong' ? ' use it anyway with --skip-hash-check,' : '';
  return advice`the file was damaged after it was written; use another copy of it,${asItIs} or recover its data: ${salvage}`;
}

/** Whether the start of a file has pages of a database, even if its meta pages are lost. */
export const hasPages = (head: Buffer): boolean =>
  PAGE_SIZES.some((size) =>
    Array.from({ length: head.length / size }, (_, id) => id).some((id) => isPageHeader(head, id * size, id)),
  );
