import {
  type Against,
  amount,
  type Build,
  type Figure,
  type Growth,
  headlines,
  type Results,
  type Section,
  type Spread,
} from './results.ts';

const INTRODUCTION = `# Benchmarks

This project beside the real tools and the real server, measured in one run on one machine.
Ratios compare costs, ours to etcd's: time, CPU time or memory, and for rates the time of one request. Below 1, ours is
cheaper. The range in brackets has the middle half of the measured ratios.
`;

const METHOD = `## Method

\`npm run bench\` measures, keeps the results in \`test/bench/testdata/results.json\` and writes this page, its
chart and the figures in the README; \`npm run bench -- page\` writes them again from the kept results. Names of parts
(\`npm run bench -- bulk server\`) measure those alone, and keep nothing.

- The programs run in turn (A B A B …), and each ratio is the median of the ratios within one turn, so that changes in
  the machine's speed affect all alike. Machines differ: ratios say more than times.
- Tools are measured as whole processes with bash's \`time\`, output thrown away. A turn of a short command is five
  runs in a row. The first turn does not count, but gives the peak memory.
- Servers are started anew for each turn, write their log to disk with fsync, and have their CPU time read from
  \`/proc\`. *First* requests are those after the start, *warm* ones those after as many again.
- The load comes from etcd's \`benchmark\` tool and nghttp2's \`h2load\` where they are on PATH (\`ETCD_BENCHMARK\` and
  \`H2LOAD\` name them elsewhere), and from our own client otherwise.
- For large requests of the tools the server does not wait for its disk, because the tools are measured.
- \`NODE_EXTRA_CA_CERTS\` is not set: Node would read those certificates at each start.
- Before each part the run looks whether others use the processors, and says so on this page.
`;

const REASONS = `## Where ours costs more

Shares of CPU time are from \`perf record\`, on the same machine.

- **A server on Node in its first seconds**, and so members that live no longer: V8 interprets JavaScript until it has
  compiled it, which begins anew in each process. Of the first 1000 puts, none of our functions has 2 %. Other thresholds
  for the compilers, or waiting for larger batches, change the time by a tenth at most. The standalone file for linux-x64
  is [compiled when it is built](internals/standalone.md#machine-code-or-bytecode). From the start of the processes, the ratio
  depends on etcd's first election, which takes 0.2 to 2.5 s.
- **Large reads of a server on Node**: its heap grows only by half between two full collections, which saves memory and costs CPU time.
- **Memory of a server on Node 24**: V8 keeps much room for new objects. \`node --max-semi-space-size=16\` limits it, for
  more CPU time.
- **Commands on Node**: Node itself takes longer to start than Go's whole command. The standalone executable has
  [another runtime](internals/standalone.md#short-commands) for short ones.
- **Work of a tenth of a second on Node**, such as a small snapshot or a short watch: a third to half of the CPU time is that of
  the compiler, which has not paid when the command ends. Without the optimising compiler it takes longer still.
- **\`snapshot save\` beside a copy**: the copy does not wait for a server's stream, and does not read from a socket.
`;

/** The whole page. */
export function pageOf({ date, machine, builds, warnings, minutes, sections }: Results): string {
  const names = builds.map(({ name }) => name);
  const lines = headlines(sections);
  const ratios = ratioColumns(
    names,
    lines.map(({ against }) => against),
  );
  const summary = table(
    ['', names[0] ?? '', 'here', ...ratios.heads],
    lines.map(({ label, theirs, ours }, row) => [label, theirs, ours, ...(ratios.cells[row] ?? [])]),
  );
  const took = minutes === undefined ? '' : ` in ${minutes} minutes`;
  const where = `Measured on ${date}${took}: ${machine}. ${builds.map(about).join(' ')} [How](#method).\n`;
  const chart = '![Cost beside the real tools and server](benchmarks.svg)\n';
  return [
    INTRODUCTION,
    ...warnings.map((warning) => `**${warning}**\n`),
    summary,
    where,
    chart,
    ...sections.map(sectionText),
    REASONS,
    METHOD,
  ].join('\n');
}

function about({ name, linked }: Build): string {
  if (linked === null) return `${name} is the build found on this machine.`;
  const like = linked === 'statically' ? "etcd's own releases" : "Debian's packages";
  return `${name} is linked ${linked}, as ${like} are.`;
}

const README_TABLE = /(<!-- written by npm run bench -->\n)[^]*?(<!-- end -->)/;

/** The README with its table of figures replaced. */
export function withFigures(readme: string, { builds, sections }: Results): string {
  if (!README_TABLE.test(readme)) throw new Error('the README has no place for figures');
  const [name = ''] = builds.map((build) => build.name);
  const text = table(
    ['', name, 'here', 'time ratio', 'CPU ratio'],
    headlines(sections)
      .filter(({ isForReadme }) => isForReadme)
      .map(({ label, theirs, ours, against: [first] }) => [
        label,
        theirs,
        ours,
        first?.ratio.median.toFixed(2) ?? '-',
        first?.cpuRatio?.median.toFixed(2) ?? '-',
      ]),
  );
  return readme.replace(README_TABLE, (_, begin: string, end: string) => `${begin}\n${text}\n${end}`);
}

/** One section, as the page and the terminal show it. */
export function sectionText({ title, goal, figures, growth, notes, lines }: Section): string {
  return [
    `## ${title}\n`,
    ...(goal === undefined ? [] : [`Goal: ${goal}.\n`]),
    ...figures.map(figureTable),
    ...(growth.length === 0 ? [] : [growthTable(growth)]),
    ...notes.map((note) => `${note}\n`),
    ...(lines.length === 0 ? [] : [`\`\`\`\n${lines.join('\n')}\n\`\`\`\n`]),
  ].join('\n');
}

function figureTable({ label, unit, contenders }: Figure): string {
  const bases = contenders.flatMap(({ against }) => against.map(({ base }) => base));
  const ratios = ratioColumns(
    [...new Set(bases)],
    contenders.map(({ against }) => against),
  );
  const hasCpu = contenders.some(({ cpu }) => cpu !== null);
  const hasPeak = contenders.some(({ peakMib }) => peakMib !== null);
  return table(
    [
      label,
      unit === 'ms' ? 'time' : unit,
      ...(hasCpu ? ['CPU time'] : []),
      ...(hasPeak ? ['memory'] : []),
      ...ratios.heads,
    ],
    contenders.map(({ name, value, cpu, peakMib }, row) => [
      name,
      amount(value.median, unit),
      ...(hasCpu ? [cpu === null ? '-' : amount(cpu.median, unit === 'ms' ? 'ms' : 'us')] : []),
      ...(hasPeak ? [peakMib === null ? '-' : amount(peakMib, 'MiB')] : []),
      ...(ratios.cells[row] ?? []),
    ]),
  );
}

/** Columns for what ours costs beside these: of time or memory, and of CPU time where that was measured. */
function ratioColumns(names: readonly string[], rows: readonly (readonly Against[])[]): RatioColumns {
  const hasCpu = rows.some((row) => row.some(({ cpuRatio }) => cpuRatio !== null));
  const cells = (found: Against | undefined): string[] => [
    found === undefined ? '' : ratioText(found.ratio),
    ...(hasCpu ? [found?.cpuRatio ? ratioText(found.cpuRatio) : ''] : []),
  ];
  return {
    heads: names.flatMap((name) => [`to ${name}`, ...(hasCpu ? ['CPU time'] : [])]),
    cells: rows.map((row) => names.flatMap((name) => cells(row.find(({ base }) => base === name)))),
  };
}

interface RatioColumns {
  readonly heads: readonly string[];
  /** By row. */
  readonly cells: readonly (readonly string[])[];
}

/** Of one turn alone there is no spread. */
const ratioText = ({ low, median, high }: Spread): string =>
  low === high ? median.toFixed(2) : `${median.toFixed(2)} (${low.toFixed(2)} to ${high.toFixed(2)})`;

/** What each item costs in a tenth of the usual amount, in that amount, and in ten times as much. */
function growthTable(growth: readonly Growth[]): string {
  const short = (size: number): string =>
    size >= 1e6 ? `${size / 1e6}M` : size >= 1000 ? `${size / 1000}k` : `${size}`;
  return table(
    ['cost of each', 'of so many', 'a tenth', 'usual', 'tenfold'],
    growth.map(({ label, unit, sizes, each }) => [
      label,
      sizes.map(short).join(', '),
      ...each.map((cost) => amount(cost, unit)),
    ]),
  );
}

/** In columns, so that it can be read in a terminal too. */
function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((_, column) => Math.max(3, ...[head, ...rows].map((row) => row[column]?.length ?? 0)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => (column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0))).join(' | ')} |\n`;
  const rule = widths.map((width, column) => (column === 0 ? '-'.repeat(width) : `${'-'.repeat(width - 1)}:`));
  return line(head) + line(rule) + rows.map(line).join('');
}
