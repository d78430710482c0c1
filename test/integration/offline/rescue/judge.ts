/** The guarantees of salvage, for a damaged data directory whose history is known. */
import { isDeepStrictEqual } from 'node:util';
import { OperationError } from '../../../../src/base/operation-error.ts';
import type { Salvaged } from '../../../../src/offline/rescue/index.ts';
import { textOf } from '../../../support/advice.ts';
import { PAGE } from './damage.ts';
import { DB, type History, type Model, type Tree, WAL } from './history.ts';
import { filesOf, readSnapshot, salvaged } from './salvaged.ts';

const valueIn = ({ keys }: Model, key: string): string | undefined => keys[key]?.split(' ')[4];

/** The keys that were last written since the log began, and whose value the log has and the result lacks. */
export const wrongKeys = ({ model, firstRevision, tree }: History, result: Model): string[] =>
  Object.keys(model.keys).filter(
    (key) =>
      BigInt(model.keys[key]!.split(' ')[0]!) > firstRevision &&
      valueIn(result, key) !== valueIn(model, key) &&
      tree.get(WAL)!.includes(Buffer.from(valueIn(model, key)!, 'base64')),
  );

function unnamed(keys: readonly string[], { doubts }: Salvaged): string[] {
  const named = new Set(doubts.flatMap((doubt) => doubt.keys ?? []).map((key) => Buffer.from(key).toString('base64')));
  return keys.filter((key) => !named.has(key)).map((key) => atob(key));
}

/** Returns the verdict, and the guarantees that the result breaks. */
export async function judge(history: History, tree: Tree, database: string, log: string): Promise<[string, string[]]> {
  const result = await salvaged(filesOf(tree), {}, database.startsWith('bit')).catch((error: unknown) => {
    if (error instanceof OperationError) return error;
    throw error;
  });
  const isLogWhole = log === 'none' && history.kind === 'plain';
  if (result instanceof OperationError) {
    const isJustified = !isLogWhole && (database === 'missing' || result.reason === 'auth');
    return [`refused (${result.reason})`, isJustified ? [] : [result.message]];
  }
  const { verdict, model, doubts } = result;
  const hasAuth = history.kind !== 'kubernetes';
  const isEqual = isDeepStrictEqual(model, history.model) && result.isAuthEnabled === hasAuth;
  const original = history.tree.get(DB)!;
  const { pages } = readSnapshot(filesOf(history.tree), `/data/${DB}`);
  const lost = Object.keys(history.model.keys).filter((key) => {
    const [first, last] = pages.get(key)!;
    const span = [first * PAGE, (last + 1) * PAGE] as const;
    return (
      model.keys[key] !== history.model.keys[key] &&
      tree
        .get(DB)
        ?.subarray(...span)
        .equals(original.subarray(...span))
    );
  });
  // Only the log reveals these kinds of damage, and a torn copy can also be a complete older state.
  const needsLog = /torn|reused|changed/.test(database);
  const mayBeUndetectable = /bit|overflow|random/.test(database) || (needsLog && log !== 'none');
  const wrong = log === 'none' ? wrongKeys(history, model) : [];
  const silent = unnamed(wrong, result);
  const broken = {
    'called exact': verdict === 'exact' && !isEqual,
    'called complete': verdict === 'unverified' && !isEqual && !mayBeUndetectable,
    'differs from the model': (isLogWhole || /meta|none/.test(database)) && !isEqual,
    'not exact with a whole log': isLogWhole && verdict !== 'exact' && !database.startsWith('bit'),
    'doubts without damage': database === 'none' && log === 'none' && doubts.length > 0,
    'names nothing':
      !mayBeUndetectable &&
      !isDeepStrictEqual(model.keys, history.model.keys) &&
      !doubts.some(({ keys, revisions }) => keys ?? revisions),
    [`lost ${lost.length} intact records`]: lost.length > 0 && !needsLog,
    [`lacks or alters in silence: ${silent.join()}`]: silent.length > 0,
    [`does not recover ${wrong.map((key) => atob(key)).join()}`]: wrong.length > 0 && history.kind === 'kubernetes',
    'authentication off in silence':
      hasAuth && !result.isAuthEnabled && !result.warnings.map(textOf).join().includes('authentication is OFF'),
  };
  const kinds = doubts.map(({ kind }) => kind).join();
  return [
    `${verdict}, ${isEqual ? 'equal' : 'different'}`,
    Object.keys(broken).flatMap((name) => (broken[name] ? `${name} (${kinds})` : [])),
  ];
}
