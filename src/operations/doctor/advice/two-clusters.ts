/** What the operator gets if two sides may each have writes of their own. `help recovery` has the steps after that. */
import { etcdctl, etcdctlAt, etcdutl, printable, type ShellCommand } from '../../../base/index.ts';
import { withoutScheme } from '../../../base/etcd/member-urls.ts';
import { counted } from '../../../base/text/plural.ts';
import { MAX_LISTED_KEYS } from '../../growth/index.ts';
import type { Side } from '../evidence/risk.ts';
import { bare, command, type Fix, joined, phrase } from '../fix.ts';
import { newFileName } from '../times.ts';

const saveCommand = (side: Side, file: string): ShellCommand =>
  'endpoint' in side
    ? etcdctl`snapshot save ${file} ${{ endpoints: side.endpoint }}`
    : etcdutl`salvage ${side.dataDir} ${{ walDir: side.walDir }} --all-entries --output=${file}`;

function rowOf(side: Side): string {
  const { revision, keyCount, index, isAhead, mayHaveV2Keys } = side;
  const figures = [
    revision === undefined ? 'not read' : `revision ${revision}`,
    keyCount !== undefined &&
      `${'endpoint' in side && keyCount > MAX_LISTED_KEYS ? 'about ' : ''}${counted(keyCount, 'key')}`,
    index !== undefined && `raft index ${index}`,
    isAhead && 'ahead',
    mayHaveV2Keys && 'v2 keys (in no snapshot)',
  ];
  return `${'endpoint' in side ? printable(withoutScheme(side.endpoint)) : 'this host'}: ${figures.filter(Boolean).join(', ')}.`;
}

/** @param isEachAlone whether each host runs alone. `--local` refuses to save such a host, which nothing relates to this node. */
export function saveAndChoose(sides: readonly Side[], now: Date, isEachAlone = false): Fix {
  // The commands for more sides would not fit the screen.
  const [words, saves] = isEachAlone
    ? ['each side on its own host', [etcdctlAt({ local: true })`snapshot save FILE`]]
    : sides.length === 2
      ? ['both sides', sides.map((side, at) => saveCommand(side, newFileName(`side${at + 1}`, now)))]
      : ['all sides', [etcdctl`snapshot save FILE --only-endpoints=URL`]];
  const commands = saves.map((each) => command(each));
  return phrase`each side may have writes of its own:${{ kind: 'rows', rows: sides.map(rowOf) }} Save ${words}: ${joined(', ', commands)}; then choose the side to keep: ${bare(etcdctlAt({})`help recovery`)}`;
}
