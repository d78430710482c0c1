/** Hints for arguments that are valid keys, but were probably meant as something else. */
import { attempt, etcdctl, nodeFiles, printable, rawText } from '../../base/index.ts';
import { hasDigest } from '../../offline/snapshot/source/digest.ts';
import type { Context } from '../program/context.ts';
import { showsRemarks } from '../io/audience.ts';

/** For a key that has matched nothing, tells a person that `*` is no wildcard. */
export function hintAtWildcard(context: Context, key: Uint8Array): void {
  const text = rawText(key);
  const star = text.indexOf('*');
  if (star < 0 || !showsRemarks(context.io)) return;
  const list = etcdctl`get ${key.subarray(0, star)} --prefix --keys-only`;
  const command = /^\**$/.test(text.slice(star)) ? list : `${list} | grep PATTERN`;
  context.note(
    `hint: * is no wildcard, but --prefix selects the keys that begin with a text. To list them: ${command}`,
  );
}

/**
 * Says that a command reads the cluster although its argument names a snapshot. The hint comes before any request,
 * because a user who has a snapshot may have no cluster.
 * @param commandFor returns the command that reads the file
 */
export function hintAtSnapshot(context: Context, argument: Uint8Array, commandFor: (path: string) => string): void {
  const path = rawText(argument);
  const file = path === '' ? undefined : attempt(() => nodeFiles.stat(path));
  if (file?.kind !== 'file' || !(path.endsWith('.db') || hasDigest(file.size))) return;
  context.note(`hint: ${printable(path)} is taken as a key of the cluster. To read that file: ${commandFor(path)}`);
}
