/** Selects the figures for docs/reference/benchmarks.md and the README. */
import { groupBy } from '../../src/base/collections/group-by.ts';
import { CLUSTER_START } from './embed.ts';
import { PAST_COMMANDS, pastSection } from './history.ts';
import { COMPRESS_SECTION, decodeSection, DECODING_FORMS, ENCRYPT_SECTION, TABLE_SECTION } from './kubernetes.ts';
import { amount, isOurs, type Results, type Run } from './results.ts';
import { table } from './section-text.ts';
import { UNEVEN_COMMANDS, unevenSection } from './uneven.ts';
import { V2_SECTIONS } from './v2.ts';

interface Row {
  readonly label: string;
  readonly section: string;
  readonly figure?: string;
  /** The contender to show. Default: the build that the table is about. */
  readonly contender?: string;
  /** The index of the contender to compare with. Default: the first. */
  readonly peer?: number;
  readonly isOnNode?: boolean;
  readonly isInReadme?: boolean;
}

const GET = { label: '`get`', section: 'etcdctl get', isInReadme: true };
const GET_WITH_TLS = { ...GET, label: '`get`, mutual TLS', section: 'etcdctl get with mutual TLS' };
/** The second peer is Go's `snapshot restore`. */
const SALVAGE = { section: 'etcdutl salvage of 2048 MiB', contender: 'ours, salvage with a log', peer: 1 };
/** The peer is Go's `watch --rev=1`, which reads the same history. */
const wholePast = (command: keyof typeof PAST_COMMANDS): Row => ({
  label: `\`${command}\`, 200,000 revisions`,
  section: pastSection(command),
});
const SERVER = { section: 'Server, one member' };

const ROWS: readonly Row[] = [
  GET,
  { ...GET, isOnNode: true },
  GET_WITH_TLS,
  { ...GET_WITH_TLS, isOnNode: true, isInReadme: false },
  {
    label: '`get --prefix`, 1M keys',
    section: 'etcdctl get --prefix of 1000000 keys, -w simple',
    isInReadme: true,
  },
  { label: '`get --prefix`, uneven values', section: unevenSection('get --prefix') },
  ...Object.keys(DECODING_FORMS).map((flags) => ({
    label: `\`get ${flags}\`, 10,000 Pods`,
    section: decodeSection(flags),
  })),
  { label: '`get -w table`, 100,000 Pods', section: TABLE_SECTION },
  { label: '`snapshot save --compress`, 1 GB', section: COMPRESS_SECTION },
  { label: '`snapshot save --encrypt`, 1 GB', section: ENCRYPT_SECTION },
  { label: '`txn`, 50,000 puts', section: 'etcdctl txn, 50000 puts' },
  { label: '`watch`, 10,000 events', section: 'etcdctl watch of 10000 events' },
  { label: '`snapshot status`, 300 MiB', section: 'etcdutl snapshot status of 300 MiB' },
  { label: '`snapshot restore`, 3000 MiB', section: 'etcdutl snapshot restore of 3000 MiB', isInReadme: true },
  { ...SERVER, label: 'server: puts', figure: 'puts, warm', isInReadme: true },
  { ...SERVER, label: 'server: puts, TLS', section: 'Server, one member, TLS', figure: 'puts, warm' },
  { label: 'server: puts, three members', section: 'Server, three members', figure: 'puts, warm' },
  { ...SERVER, label: 'server: linearizable reads', figure: 'linearizable ranges of a key, warm', isInReadme: true },
  { ...SERVER, label: 'server: first 20,000 puts', figure: 'first 20000 puts', isOnNode: true },
  ...['export', 'du', 'ls', 'snapshot save', 'lock', 'defrag'].map((command) => ({
    label: `\`${command}\`, round trip of 40 ms`,
    section: `${command} with a round trip of 40 ms`,
  })),
  wholePast('history --prefix'),
  { ...wholePast('history --prefix'), isOnNode: true },
  wholePast('top --by=writes'),
  { label: '`import`, 300,000 keys', section: 'etcdctl import of 300000 keys' },
  { label: 'v2: `-o json ls -r`, 20,000 keys', section: V2_SECTIONS.ls },
  { label: 'v2: `watch --forever`, 1,000 events', section: V2_SECTIONS.watch },
  { label: 'v2: `exec-watch`, 1,000 events', section: V2_SECTIONS.execWatch },
  { ...SALVAGE, label: '`salvage`, 2 GiB', contender: 'ours, salvage' },
  { ...SALVAGE, label: '`salvage`, 2 GiB and a log' },
  {
    label: 'library: gets',
    section: 'Client for Node programs',
    figure: 'gets',
    contender: 'ours',
    isOnNode: true,
  },
  {
    label: "library: etcd's memory, 10,000 watches",
    section: 'Server memory for 10,000 watches of a Node program',
    figure: 'resident memory',
    contender: 'ours',
    isOnNode: true,
  },
];

const runWith = (results: Results, section: string): Run | undefined =>
  Object.values(results).find(({ sections }) => sections.some(({ title }) => title === section));

/** @param isTime whether to show requests per second as the time for 1,000 requests, so that less is better in all rows */
function lookUp(results: Results, row: Row, isTime = false) {
  const run = runWith(results, row.section);
  const section = run?.sections.find(({ title }) => title === row.section);
  const figure = section?.figures.find(({ label }) => label === (row.figure ?? ''));
  const ours = figure?.contenders.find(
    ({ name }) => name === (row.contender ?? (row.isOnNode ? 'ours, on Node' : 'ours, standalone')),
  );
  const against = ours?.against[row.peer ?? 0];
  if (!run || !figure || !ours || !against) return undefined;
  const { base, ratio, cpuRatio } = against;
  const peer = figure.contenders.find(({ name }) => name === base)!;
  const isRate = isTime && figure.unit === '/s';
  const shown = (value: number): string => (isRate ? amount(1_000_000 / value, 'ms') : amount(value, figure.unit));
  const cells = [
    isRate ? `${row.label}, per 1,000` : row.label,
    row.isOnNode ? 'Node.js' : 'standalone',
    shown(ours.value.median),
    shown(peer.value.median),
    ratio.median.toFixed(2),
    cpuRatio?.median.toFixed(2) ?? '',
  ];
  return { run, cells, peer: peer.name, memory: ours.peakMib === null ? '' : amount(ours.peakMib, 'MiB') };
}

const conditionsOf = ({ machine, builds: [build] }: Run): string =>
  `${machine}; ${build?.name}${build?.linked ? `, linked ${build.linked}` : ''}`;

export function pageFigures(results: Results): string {
  const rows = ROWS.flatMap((row) => lookUp(results, row) ?? []);
  const missing = ROWS.filter((row) => !lookUp(results, row)).map(({ label }) => label);
  const figures = table(
    ['', 'build', 'ours', 'peer', 'ratio', 'CPU ratio', 'memory', 'the peer is'],
    rows.map(({ cells, memory, peer }) => [...cells, memory, peer]),
  );
  const [usual, ...others] = groupBy(rows, ({ run }) => conditionsOf(run));
  const notes = [`Measured on ${usual?.[0]}.`];
  for (const [conditions, own] of others)
    notes.push(
      `These rows were measured on ${conditions}: ${[...new Set(own.map(({ cells }) => cells[0]))].join('; ')}.`,
    );
  if (missing.length > 0) notes.push(`No result is kept for: ${missing.join('; ')}.`);
  return `${figures}\n${notes.join('\n\n')}\n${COST_TABLES.map((each) => serverFigures(results, each)).join('')}${clusterStartFigures(results)}`;
}

/** The section on the start of a test cluster, which has no peer. It is empty if no result is kept. */
function clusterStartFigures({ embed }: Results): string {
  const section = embed?.sections.find(({ title }) => title === CLUSTER_START);
  if (!embed || !section) return '';
  const rows = section.figures.flatMap(({ label, unit, contenders }) =>
    contenders.map(({ value }) => [label, amount(value.median, unit)]),
  );
  const figures = table(['', 'from `startCluster` to the end of the first put'], rows);
  return `\n## Start of a test cluster\n\n${figures}\nMeasured on ${embed.machine}.\n`;
}

const COST_TABLES = [
  {
    title: '900 values of 220 kB after 26,000 small values',
    peer: 'get --prefix',
    commands: UNEVEN_COMMANDS,
    sectionOf: unevenSection,
  },
  {
    title: '200,000 revisions, 400 MiB',
    peer: 'watch --prefix --rev=1',
    commands: Object.keys(PAST_COMMANDS),
    sectionOf: pastSection,
  },
];

/** A table of what some commands cost etcd. It is empty if no result is kept. */
function serverFigures(results: Results, { title, peer, commands, sectionOf }: (typeof COST_TABLES)[number]): string {
  const [first = ''] = commands;
  const run = runWith(results, sectionOf(first));
  if (run === undefined) return '';
  const figuresOf = (command: string) =>
    run.sections.find((section) => section.title === sectionOf(command))?.figures ?? [];
  const cellsOf = (command: string, isShown: (name: string) => boolean): string[] =>
    figuresOf(command).map(({ contenders, unit }) =>
      amount(contenders.find(({ name }) => isShown(name))?.value.median ?? Number.NaN, unit),
    );
  const labels = figuresOf(first).map(({ label }) => label || 'time');
  const rows = [
    [`Go's \`${peer}\``, ...cellsOf(first, (name) => !isOurs(name))],
    ...commands.map((command) => [`\`${command}\``, ...cellsOf(command, (name) => name === 'ours, standalone')]),
  ];
  return `\n${table([title, ...labels], rows)}\nMeasured on ${conditionsOf(run)}.\n`;
}

export function readmeFigures(results: Results): string {
  const rows = ROWS.filter(({ isInReadme }) => isInReadme).flatMap((row) => lookUp(results, row, true) ?? []);
  return table(
    ['', 'build', 'ours', rows[0]!.peer, 'time ratio', 'CPU ratio'],
    rows.map(({ cells }) => cells),
  );
}

const PLACE = /(<!-- written by npm run bench -->\n)[^]*?(<!-- end -->)/;

export function withFigures(page: string, figures: string): string {
  if (!PLACE.test(page)) throw new Error('the page has no place for figures');
  return page.replace(PLACE, (_, begin: string, end: string) => `${begin}\n${figures}\n${end}`);
}
