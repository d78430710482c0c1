/** The next release judges the upgrade check: it has to start with each setting that the old release runs with and the check passes. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, expect, it } from 'vitest';
import { assessUpgrade, type Setting } from '../../../../src/ecosystem/upgrade/index.ts';
import { KNOWN_VALUES } from '../../../../src/ecosystem/upgrade/invalid-settings.ts';
import { STEPS } from '../../../../src/ecosystem/upgrade/rules.ts';
import { variableOf } from '../../../../src/ecosystem/upgrade/settings.ts';
import { everyFlag } from '../../../../src/server/process/flags/table.ts';
import { type EtcdRelease, findRelease, SERIES } from '../../../support/servers/binaries.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const folder = temporaryFolder('upgrade-settings-');
const KINDS = ['variable', 'key'] as const;

const settingOf = (kind: (typeof KINDS)[number], flag: string, value: string): Setting => ({
  kind,
  flag,
  value,
  name: kind === 'key' ? flag : variableOf(flag),
});

/** The flags that a release has, among those of its help text and those that our server knows. */
function flagsOf({ etcd }: EtcdRelease, more: readonly string[] = []): string[] {
  const { stdout, stderr } = spawnSync(etcd, ['--help'], { encoding: 'utf8' });
  const inHelp = [...(stdout + stderr).matchAll(/^\s+--([a-z][\w-]+)/gm)].map(([, flag = '']) => flag);
  const isDefined = (flag: string): boolean =>
    !spawnSync(etcd, [`--${flag}=1`, '--version'], { encoding: 'utf8' }).stderr.includes('not defined');
  return [...new Set([...inHelp, ...more])].filter((flag) => !['version', 'help'].includes(flag) && isDefined(flag));
}

/** Whether a new member of one release becomes ready with a setting. */
async function startsWith({ etcd }: EtcdRelease, { kind, name, value }: Setting): Promise<boolean> {
  const cwd = mkdtempSync(join(folder, 'member-'));
  const [client = '', peer = ''] = (await lastingPorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const own = {
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': `default=${peer}`,
    'heartbeat-interval': '20',
    'election-timeout': '100',
  };
  const lines = Object.entries({ ...own, [name]: value }).map(([key, each]) => `${key}: ${each}\n`);
  writeFileSync(join(cwd, 'config'), lines.join(''));
  const args = kind === 'key' ? ['--config-file=config'] : Object.entries(own).map((pair) => `--${pair.join('=')}`);
  const child = spawn(etcd, args, { cwd, env: kind === 'key' ? {} : { [name]: value }, stdio: 'ignore' });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  const answers = () => fetch(`${client}/version`, { signal: AbortSignal.timeout(1000) }).catch(() => undefined);
  let isReady = false;
  while (!isReady && child.exitCode === null && child.signalCode === null) isReady = (await answers()) !== undefined;
  child.kill('SIGKILL');
  await ended;
  return isReady;
}

it.for(STEPS.map((step, at) => ({ ...step, old: findRelease(SERIES[at]!), next: findRelease(SERIES[at + 1]!) })))(
  'the check names each new setting of etcd $to, unless that release starts with it',
  { timeout: 300_000 },
  async ({ from, to, old, next }, { skip }) => {
    skip(old === undefined || next === undefined, `needs etcd ${from} and ${to}`);
    assert(old && next);
    const passes = (setting: Setting): boolean => {
      const definition = { settings: [setting], configFile: setting.kind === 'key' ? 'config' : undefined, gaps: [] };
      const members = [{ name: 'm1', version: old.version, definition }];
      const facts = { clusterVersion: from, isAuthEnabled: false, size: 1, members, obstacles: [] };
      return !assessUpgrade(facts, to).obstacles.some(({ text }) => text.includes(setting.name));
    };
    const flags = flagsOf(
      next,
      Array.from(everyFlag(), ({ name }) => name),
    );
    const earlier = flagsOf(old, flags);
    expect(earlier.length).toBeGreaterThan(40);
    const added = flags.filter((flag) => !earlier.includes(flag));
    const settings = added.flatMap((flag) =>
      ['no such value', ...(KNOWN_VALUES[flag] ?? [])].flatMap((value) =>
        KINDS.map((kind) => settingOf(kind, flag, value)),
      ),
    );
    const refused = [];
    for (const setting of settings.filter(passes)) if (!(await startsWith(next, setting))) refused.push(setting);
    expect(refused).toEqual([]);
    expect(await startsWith(next, settingOf('variable', 'log-level', 'warn'))).toBe(true);
    expect(await startsWith(next, settingOf('variable', 'pre-vote', 'no such value'))).toBe(false);
  },
);
