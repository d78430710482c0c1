/** Runs the shell examples of the README and the manual. docs/internals/manual.md describes how to write them. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { blocksOf } from './pages/blocks.ts';
import { checkPage } from './pages/check.ts';
import { outsideSandbox } from './pages/command-lines.ts';
import { isShown } from './pages/shown-output.ts';

const pages = [
  'README.md',
  ...readdirSync('docs', { recursive: true, encoding: 'utf8' }).map((name) => `docs/${name}`),
].filter((path) => path.endsWith('.md') && !path.startsWith('docs/internals/'));

it.concurrent.for(pages)('the examples in %s work as shown', { timeout: 180_000 }, async (path, context) => {
  context.expect((await checkPage(readFileSync(path, 'utf8'))).join('\n\n')).toBe('');
});

const block = (language: string, ...lines: string[]): string => ['```' + language, ...lines, '```', ''].join('\n');

describe('the check of a page', () => {
  it("the checker for the manual's examples reports wrong output, wrong exit codes and failed set-up commands", async () => {
    const code = '|| echo "exit code $?"';
    const page = [
      block('sh', 'false', 'true'),
      block('console', '$ echo a \\', '  b', 'a b', '$ cat <<END', 'x', 'END', 'x', '$ echo 1', '2'),
      block('console', `$ false ${code}`, 'exit code 1', `$ true ${code}`, 'exit code 1'),
      block('console', '$ test a = b', '$ echo Error:', 'Error:'),
    ];
    const commands = (await checkPage(page.join(''))).map((problem) => problem.split('\n')[0]);
    expect(commands).toEqual(['$ false', '$ echo 1', `$ true ${code}`, '$ test a = b', '$ echo Error:']);
  });

  it("the checker for the manual's examples interrupts a command at ^C, and compares what it has printed", async () => {
    const page = [
      block('console', '$ echo a >file', '$ tail -f file', 'a', '^C'),
      block('console', '$ tail -f ./file', 'b', '^C', '$ true', 'a', '^C'),
    ];
    const commands = (await checkPage(page.join(''))).map((problem) => problem.split('\n')[0]);
    expect(commands).toEqual(['$ tail -f ./file', '$ true']);
  });

  it.each([
    'etcdctl member evict m1',
    'etcdctl frobnicate',
    'sudo etcdutl defrag --all',
    'etcdctl sandbox -- etcdctl get --prefx a',
    'x=$(etcdctl get --prefx a)',
    'echo a | etcdctl put b',
    'true &&\n  etcdctl put a b',
    'ETCDCTL_USER=me etcdctl get a',
    'npm test  # a comment',
  ])("the checker for the manual's examples rejects %s, even in a code block that it does not run", async (command) => {
    expect(await checkPage(`<!-- not run: a reason -->\n${block('sh', command)}`)).toHaveLength(1);
  });

  it.each([
    ['a fence without a language', block('', 'etcdctl get a')],
    ['a prompt in a text block', block('text', '$ etcdctl get a')],
    ['"not run" without a reason', `<!-- not run: -->\n${block('sh', 'true')}`],
  ])("the parser for the manual's examples rejects %s", (_, page) => {
    expect(() => blocksOf(page)).toThrow(/^line 1: /);
  });

  it.each([
    'sudo true',
    'etcdctl member add m4 --peer-urls=http://other:22380',
    'etcdctl --endpoints=other get a',
    'etcdctl make-mirror other:2379',
    'etcdctl --endpoints=127.0.0.1:2379 get a',
    'etcdctl --endpoints=$ETCDCTL_ENDPOINTS,other get a',
    'etcdutl defrag --data-dir=/var/lib/etcd',
  ])("the checker for the manual's examples detects that %s would reach outside the sandbox", (command) => {
    expect(outsideSandbox(command)).toHaveLength(1);
  });

  it.each([
    ['8e9e05c52164694d, 127.0.0.1:2379, 20 kB, took 1.5ms', '91bc3c398fb3c146, 10.0.0.1:2379, 2.1 MB, took 2s', true],
    ['a\nb\nc d e', 'a\n…\nc … e', true],
    ['revision 3', 'revision 4', false],
    ['a\nb', 'a', false],
    ['a\nb', 'a…', false],
    ['a', '', false],
  ])('the printed output %j matches the documented output %j: %s', (printed, shown, isEqual) => {
    expect(isShown(printed, shown)).toBe(isEqual);
  });
});
