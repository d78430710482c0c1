import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { COMMAND_FOLDERS, commandPages } from '../../../tools/generate/command-pages.ts';
import { helpAsMarkdown } from '../../../tools/generate/markdown.ts';

const pages = await commandPages();
const page = (name: string) => pages.get(`docs/reference/${name}.md`);

it('the reference of the commands matches the command trees', () => {
  for (const [path, text] of pages) expect(readFileSync(path, 'utf8'), 'run `npm run generate:reference`').toBe(text);
  const files = COMMAND_FOLDERS.flatMap((folder) => readdirSync(folder).map((name) => `${folder}/${name}`));
  expect(files.filter((path) => !pages.has(path))).toEqual([]);
});

it('the reference marks only the commands and flags that Go lacks', () => {
  expect(page('commands')).toMatch(/^\| \[`doctor`\].*Not in Go/m);
  expect(page('commands')).toMatch(/^\| \[`del`\](?!.*Not in Go)/m);
  expect(page('etcdctl/del')).toMatch(/^\| `--dry-run` .*Not in Go/m);
  expect(page('etcdctl/del')).toMatch(/^\| `--from-key` (?!.*Not in Go)/m);
});

it('the reference has meanings, defaults, inherited flags and examples', () => {
  expect(page('global-flags')).toMatch(/^\| `--dial-timeout DURATION` \| \w.* The default is `2s`\. \|$/m);
  expect(page('etcdctl/endpoint')).toMatch(/^\| `--cluster` /m);
  expect(page('etcdutl/snapshot')).toMatch(/\w:\n\n```sh\netcdutl snapshot restore /);
});

it.each([
  ['Reads <key> or /a/*', 'Reads \\<key> or /a/\\*'],
  ['Give --rev=2.', 'Give `--rev=2`.'],
  ['Run `get <key> --prefix`.', 'Run `get <key> --prefix`.'],
  ['Input:\n  a <b>\n\n  c\nDone', 'Input:\n\n```text\na <b>\n\nc\n```\n\nDone.'],
])('the help text %j becomes the Markdown %j', (text, markdown) => {
  expect(helpAsMarkdown(text)).toBe(markdown);
});

it('the reference describes the snapshot commands of both tools only once', () => {
  expect(page('etcdctl/snapshot')).toContain('(../etcdutl/snapshot.md#etcdutl-snapshot-restore)');
  expect(page('etcdctl/snapshot')).not.toContain('--initial-cluster');
  expect(page('etcdctl/snapshot')).toContain('--keep-daily');
});

it('the reference names a flag that another table describes, and describes the other flags', () => {
  expect(page('etcdutl/snapshot')).toMatch(/flags of \[`etcdctl get`\]\(\.\.\/etcdctl\/get\.md\): .*`--sort-by`/);
  expect(page('etcdutl/snapshot')).not.toMatch(/^\| `--sort-by/m);
  expect(page('etcdctl/context')).toMatch(/these \[global flags\].*`--cacert`/);
  expect(page('etcdctl/context')).toMatch(/^\| `--protected` /m);
});
