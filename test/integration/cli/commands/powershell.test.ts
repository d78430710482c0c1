/** The real PowerShell judges completion and quoting. Its mode `Legacy` passes arguments as 5.1 and 7.2 do. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { powerShellQuote, shellWord } from '../../../../src/base/index.ts';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { Home } from '../../../support/home.ts';
import { subject } from '../../../support/processes/subject.ts';
import { skipped } from '../../../support/skipped.ts';

const PWSH = process.env['PWSH'] ?? 'pwsh';
const QUIET = { POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off' };

/** A line with ^ for the cursor, and the line after the first Tab. URL stands for the cluster that is not the default. */
const LINES = [
  ['etcdctl ^', 'etcdctl alarm'],
  ['etcdctl endpoint ^', 'etcdctl endpoint hashkv'],
  ['etcdctl endpoint hea^', 'etcdctl endpoint health'],
  ['etcdctl end^ --debug', 'etcdctl endpoint --debug'],
  ['etcdctl endpoint ^ --debug', 'etcdctl endpoint hashkv --debug'],
  ['echo a; etcdctl endpoint hea^ | cat', 'echo a; etcdctl endpoint health | cat'],
  ['etcdctl get --keys-o^', 'etcdctl get --keys-only'],
  ['etcdctl get --write-out=j^', 'etcdctl get --write-out=json'],
  ['etcdctl get -w j^', 'etcdctl get -w json'],
  ['etcdctl get --cacert=backu^', 'etcdctl get --cacert=./backup.db'],
  ['etcdctl get --kind=pods,deploym^', 'etcdctl get --kind=pods,deployments'],
  ['etcdutl snapshot restore backu^', 'etcdutl snapshot restore ./backup.db'],
  ['etcdctl endpoint backu^', 'etcdctl endpoint backu'],
  ['etcdctl get /k-^', 'etcdctl get /k-other'],
  ["etcdctl get '/k-^", 'etcdctl get /k-other'],
  ["etcdctl get '@^", "etcdctl get '@key'"],
  ["etcdctl get --encryption-config '' /k-^", "etcdctl get --encryption-config '' /k-other"],
  ...['=URL', ' "URL"', "='URL'", '=URL,URL'].map((value) => [
    `etcdctl --endpoints${value} get /k-^`,
    `etcdctl --endpoints${value} get /k-meant`,
  ]),
  // These words may name any cluster, and are not run.
  ...[' $url', '="http://$name"', ' (New-Item ran)', '=$(New-Item ran)'].map((value) => [
    `etcdctl --endpoints${value} get /k-^`,
    `etcdctl --endpoints${value} get /k-`,
  ]),
] as const;

const PRESS_TAB = `function Tab($line) {
    $text = $line.Replace('^', '')
    $found = try { TabExpansion2 $text $line.IndexOf('^') } catch { }
    if (-not $found.CompletionMatches) { return $text }
    $text.Remove($found.ReplacementIndex, $found.ReplacementLength).Insert($found.ReplacementIndex, $found.CompletionMatches[0].CompletionText)
}`;

const PLAIN_WORDS = ['', 'a b', "it's $a", '-a.b', 'a\nb', 'a:1,b:1', 'C:\\data\\'];
const CHANGED_BEFORE_73 = ['a"b', '{"a": "b c"}', 'a\n"', 'C:\\my data\\'];

function onWindows(word: string): string {
  using _platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  vi.stubEnv('SHELL', '');
  try {
    return shellWord(word);
  } finally {
    vi.unstubAllEnvs();
  }
}

if (spawnSync(PWSH, ['-Version'], { env: { ...process.env, ...QUIET } }).status === 0)
  describe.each(['Standard', 'Legacy'])('PowerShell in the mode %s', inMode);
else skipped('PowerShell', 'needs pwsh');

function inMode(mode: string): void {
  let meant: Cluster;
  let other: Cluster;
  let home: Home;

  beforeAll(async () => {
    meant = await startCluster({ data: { '/k-meant': '' } });
    other = await startCluster({ data: { '/k-other': '', '@key': '' } });
    home = new Home();
    mkdirSync(join(home.path, 'bin'));
    writeFileSync(join(home.path, 'backup.db'), '');
    for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(subject(tool), join(home.path, 'bin', tool));
    home.write('other', { version: 1, endpoints: other.endpoints });
    home.use('other');
  });
  afterAll(() => Promise.all([meant.stop(), other.stop()]));

  /** Runs a script, and returns its lines of output. PowerShell starts slowly, so one script has all cases of a test. */
  async function run(lines: readonly string[]): Promise<string[]> {
    const script = join(home.path, 'script.ps1');
    writeFileSync(script, [`$global:PSNativeCommandArgumentPassing = '${mode}'`, ...lines].join('\n'));
    const PATH = `${home.path}/bin:${process.env.PATH}`;
    const env = { ...home.env, ...QUIET, PATH, ETCDCTL_DIAL_TIMEOUT: '40s', TEST_COMPLETION_TIMEOUT_MS: '40000' };
    const { stdout } = await promisify(execFile)(PWSH, ['-NoProfile', '-File', script], { cwd: home.path, env });
    return stdout.trimEnd().split('\n');
  }

  it('Tab completes each line, and runs no word of it', async () => {
    const withUrl = (line = ''): string => line.replaceAll('URL', meant.endpoints.join());
    const completed = await run([
      ...['etcdctl', 'etcdutl'].map((tool) => `${tool} completion powershell | Out-String | Invoke-Expression`),
      PRESS_TAB,
      ...LINES.map(([typed]) => `Tab ${powerShellQuote(withUrl(typed))}`),
      'Test-Path ran',
    ]);
    expect(completed).toEqual([...LINES.map(([, line]) => withUrl(line)), 'False']);
  });

  it('a suggested command gets each word unchanged, or does not run', async () => {
    const echo = join(home.path, 'echo.cjs');
    writeFileSync(echo, 'console.log(JSON.stringify(process.argv.slice(2)))');
    const program = `& ${powerShellQuote(process.execPath)} ${powerShellQuote(echo)}`;
    const words = [...PLAIN_WORDS, ...CHANGED_BEFORE_73];
    const seen = await run(words.map((word) => `try { ${program} ${onWindows(word)} next } catch { "$_" }`));
    const isRefused = (word: string): boolean => mode === 'Legacy' && CHANGED_BEFORE_73.includes(word);
    expect(seen).toEqual(
      words.map((word) => (isRefused(word) ? 'this needs PowerShell 7.3' : JSON.stringify([word, 'next']))),
    );
  });
}
