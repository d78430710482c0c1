// `npm run picture`: runs the built browser on an embedded cluster with sample keys, and saves two screens as docs/guides/browse.svg.
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { IBufferCell, Terminal } from '@xterm/headless';
import { startCluster } from '../../src/embed/index.ts';
import { Screen } from '../../test/support/processes/screen.ts';
import { root } from '../project.ts';

const [COLUMNS, ROWS] = [80, 14];
const CELL = { width: 9, height: 19 };
const MARGIN = 12;
const [BACKGROUND, FOREGROUND, DIM] = ['#1d2127', '#dcdfe4', '#8b929e'];
const PALETTE = [BACKGROUND, '#e06c75', '#98c379', '#e5c07b', '#61afef', '#c678dd', '#56b6c2', FOREGROUND];

function styleOf(cell: IBufferCell): string {
  const color = cell.isInverse() ? BACKGROUND : cell.isDim() ? DIM : (PALETTE[cell.getFgColor()] ?? FOREGROUND);
  return `fill="${color}"${cell.isBold() ? ' font-weight="bold"' : ''}`;
}

/** Each word has its own position, so that the columns do not depend on the viewer's font. */
function draw({ buffer }: Terminal, firstRow: number): string[] {
  return Array.from({ length: ROWS }, (_, row) => {
    const line = buffer.active.getLine(row)!;
    const y = MARGIN + (firstRow + row) * CELL.height;
    const bar = `<rect x="${MARGIN}" y="${y}" width="${COLUMNS * CELL.width}" height="${CELL.height}" fill="${FOREGROUND}"/>`;
    const words = [...line.translateToString().matchAll(/\S+/g)].map(({ 0: word, index }) => {
      const [x, style] = [MARGIN + index * CELL.width, styleOf(line.getCell(index)!)];
      // Draw a bar as a shape, because fonts may lack its characters or leave gaps between them.
      if (/^[━╸]+$/.test(word)) {
        const width = (word.length - (word.endsWith('╸') ? 0.5 : 0)) * CELL.width;
        return `<rect x="${x}" y="${y + 8}" width="${width}" height="4" ${style}/>`;
      }
      const text = word.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
      return `<text x="${x}" y="${y + 14}" ${style}>${text}</text>`;
    });
    return (line.getCell(0)!.isInverse() ? bar : '') + words.join('');
  });
}

const COUNTS = { sessions: 1840, orders: 1130, jobs: 912, services: 148, flags: 57, locks: 3 };
const data = Object.entries(COUNTS).flatMap(([name, count]) =>
  Array.from({ length: count }, (_, at) => [`/shop/${name}/${at}`, name.repeat(30)]),
);
const cluster = await startCluster({ size: 3, data: Object.fromEntries(data) });
const client = cluster.client();
for (const replicas of [3, 12]) await client.put('/shop/config').value(JSON.stringify({ image: 'shop:2.4', replicas }));
// A context keeps the random ports out of the picture.
const etcdctl = `${root}bin/etcdctl.js`;
const env = { XDG_CONFIG_HOME: mkdtempSync(join(tmpdir(), 'picture-')) };
for (const args of [
  ['add', 'staging', `--endpoints=${cluster.endpoints.join()}`],
  ['use', 'staging'],
])
  await promisify(execFile)(process.execPath, [etcdctl, 'context', ...args], { env });
const screen = new Screen([etcdctl, 'browse', '/shop/'], env, COLUMNS, ROWS);
try {
  await screen.shows('> config');
  for (let at = 0; at < 40; at++) await client.put(`/shop/${at % 8 ? 'sessions' : 'jobs'}/${at}`).value('renewed');
  await screen.type('s', /kB ━+ +\d+\.\d/);
  const level = draw(screen.terminal, 0);
  await screen.type('GH', 'created');
  const size = `width="${2 * MARGIN + COLUMNS * CELL.width}" height="${2 * MARGIN + (2 * ROWS - 1) * CELL.height}"`;
  const svg = [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="Menlo, 'DejaVu Sans Mono', monospace" font-size="15">`,
    `<rect ${size} rx="8" fill="${BACKGROUND}"/>`,
    ...level,
    ...draw(screen.terminal, ROWS),
    '</svg>\n',
  ];
  writeFileSync(`${root}docs/guides/browse.svg`, svg.join('\n'));
} finally {
  await screen.close();
  await cluster.stop();
  rmSync(env.XDG_CONFIG_HOME, { recursive: true });
}
