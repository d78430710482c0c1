/** The steps that come before a cluster is given up. The number of its members says nothing about its data. */
import { etcdctl, etcdutl, type ShellCommand } from '../../../base/index.ts';
import type { Side } from '../evidence/risk.ts';
import { command, type Fix, joined, phrase } from '../fix.ts';

/** The revision in a file's name keeps a later run of these steps from overwriting the file with other data. */
const fileOf = (side: Side, at: number): string =>
  `side${at + 1}${'endpoint' in side && side.revision ? `-rev${side.revision}` : ''}.db`;

const saveCommand = (side: Side, at: number): ShellCommand =>
  'endpoint' in side
    ? etcdctl`snapshot save ${fileOf(side, at)} ${{ endpoints: side.endpoint }}`
    : etcdutl`salvage ${side.dataDir} ${{ walDir: side.walDir }} --all-entries --output=${fileOf(side, at)}`;

/** Without this remark, two equal snapshots would suggest that either side can be given up. */
function v2Remark(sides: readonly Side[] | 'each-host'): string {
  const mayHaveV2Keys = sides !== 'each-host' && sides.some((side) => 'endpoint' in side && side.mayHaveV2Keys);
  return mayHaveV2Keys ? '. The snapshots lack the keys of the v2 API, so compare those keys too' : '';
}

/** Only a pair of sides gets commands without placeholders, because more commands would not fit the screen. */
export function saveAndCompare(sides: readonly Side[] | 'each-host'): Fix {
  const isPair = sides !== 'each-host' && sides.length === 2;
  const where = sides === 'each-host' ? '. Save each side on its own host' : '';
  const saves = isPair ? sides.map(saveCommand) : [etcdctl`snapshot save FILE --only-endpoints=URL`];
  const diff = etcdutl`snapshot diff ${isPair ? sides.map(fileOf) : ['FILE1', 'FILE2']}`;
  const commands = [...saves, diff].map((each) => command(each));
  return phrase`save and compare ${isPair ? 'both' : 'all'} sides, because each may have writes of its own${where}: ${joined(', ', commands)}${v2Remark(sides)}`;
}
