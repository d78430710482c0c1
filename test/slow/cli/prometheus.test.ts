/**
 * The manual's cron lines write metrics, the real node_exporter serves them, and the real promtool lints them and
 * evaluates the manual's alert rules on them.
 */
import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { endpointsOf, Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import { startProgram } from '../../support/servers/balancers.ts';
import type { EtcdRelease } from '../../support/servers/binaries.ts';
import { describeNewestEtcd } from '../../support/servers/describe-etcd.ts';
import { issueAuthority, writePair } from '../../support/pki.ts';
import { runPrinted } from '../../support/printed-commands.ts';
import { run, shellQuote } from '../../support/processes/run.ts';
import { skipped } from '../../support/skipped.ts';

const { PROMTOOL = 'promtool', NODE_EXPORTER = 'prometheus-node-exporter' } = process.env;
const MANUAL_FOLDER = '/var/backups/etcd';
/** These checks judge the speed of the machine, which other tests keep busy. */
const QUIET = '--skip=disk,load,network';

function findInManual(pattern: string): string {
  const text = new RegExp(pattern, 'm').exec(readFileSync('docs/guides/monitoring.md', 'utf8'))?.[1];
  if (text === undefined) throw new Error(`the manual has nothing like ${pattern}`);
  return text;
}

const ruleGroup = (name: string): string => findInManual(`^(  - name: ${name}\n[^\`]*)`);

/** Returns the manual's cron command, alert rules and Nagios command for the check that a tool makes. */
const readCheck = (tool: string, group: string) => ({
  cron: findInManual(`^(?:\\S+ ){5}(${tool} .* -w prometheus .*)$`),
  rules: `groups:\n${ruleGroup(group)}${ruleGroup('textfiles')}`,
  nagios: findInManual(`^(${tool} .*exit 2)$`),
});

const [backups, health] = [readCheck('etcdutl', 'etcd-backups'), readCheck('etcdctl', 'etcd-doctor')];

interface Series {
  readonly series: string;
  readonly values: string;
}

/** A host with node_exporter, on which the manual's commands run. */
async function monitoredHost(release: EtcdRelease) {
  const scene = new Scene(release);
  onTestFinished(() => scene.end());
  const { directory } = scene;
  const [textfiles, folder] = [join(directory, 'textfiles'), join(directory, 'backups')];
  for (const path of [textfiles, folder]) mkdirSync(path);
  const exporter = await startProgram((address) => [
    NODE_EXPORTER,
    `--web.listen-address=${address}`,
    '--web.disable-exporter-metrics',
    '--collector.disable-defaults',
    '--collector.textfile',
    `--collector.textfile.directory=${textfiles}`,
  ]);
  onTestFinished(() => exporter.close());

  const here = (text: string): string => text.replaceAll(MANUAL_FOLDER, folder);
  const shell = (command: string) =>
    runPrinted(command.replaceAll(MANUAL_FOLDER, shellQuote(folder)), {
      cwd: directory,
      env: { HOME: directory, TEXTFILES: 'textfiles' },
    });
  const promtool = async (args: readonly string[], text = ''): Promise<string> => {
    const { exitCode, stdout, stderr } = await run({ argv: [PROMTOOL, ...args], cwd: directory, stdin: { text } });
    if (exitCode !== 0) throw new Error(`promtool ${args.join(' ')}: ${String(stdout)}${String(stderr)}`);
    return String(stdout);
  };

  const metricsPage = async (): Promise<string> => (await fetch(`${exporter.url}/metrics`)).text();

  /** Returns our samples as node_exporter serves them. @throws if a file has a fault, or a sample was dropped */
  async function scrape(): Promise<string[]> {
    const files = readdirSync(textfiles).map((name) => readFileSync(join(textfiles, name), 'utf8'));
    for (const file of files) await promtool(['check', 'metrics'], file);
    const page = await metricsPage();
    expect(page).toContain('\nnode_textfile_scrape_error 0\n');
    const samplesOf = (text: string): string[] => text.match(/^etcdctl_.*/gm) ?? [];
    expect(samplesOf(page), 'served samples').toHaveLength(files.flatMap(samplesOf).length);
    return samplesOf(page);
  }

  /**
   * Checks that exactly these alerts fire if the files stay as they are now for some minutes. promtool's clock starts
   * at 0, so the time of the run is moved there.
   * @param others the series of other hosts
   */
  async function expectAlerts(
    rules: string,
    minutes: number,
    names: readonly string[],
    others: readonly Series[] = [],
  ): Promise<void> {
    const nowSeconds = Math.ceil(Date.now() / 1000);
    const files = (await metricsPage()).match(/^node_textfile_.*/gm) ?? [];
    const series = [...(names.includes('TextfileUnreadable') ? [] : await scrape()), ...files].map((line) => {
      const at = line.lastIndexOf(' ');
      const value = Number(line.slice(at)) - (/^\w+_timestamp_seconds/.test(line) ? nowSeconds : 0);
      return { series: line.slice(0, at), values: `${value}+0x${minutes}` };
    });
    const firing = {
      expr: 'group by (alertname) (ALERTS{alertstate="firing"})',
      eval_time: `${minutes}m`,
      exp_samples: names.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
    };
    const tests = [{ interval: '1m', input_series: [...series, ...others], promql_expr_test: [firing] }];
    writeFileSync(join(directory, 'rules.yml'), here(rules));
    writeFileSync(join(directory, 'test.yml'), JSON.stringify({ rule_files: ['rules.yml'], tests }));
    await promtool(['check', 'rules', 'rules.yml']);
    await promtool(['test', 'rules', 'test.yml']);
  }

  return { scene, folder, textfiles, shell, scrape, expectAlerts };
}

function defineTests(release: EtcdRelease): void {
  it('the rules for backups fire for a missing backup and a stopped check, but not for a fresh backup', async () => {
    const { scene, folder, textfiles, shell, scrape, expectAlerts } = await monitoredHost(release);
    await expectAlerts(backups.rules, 20, ['EtcdBackupCheckStopped']);

    const host = await scene.one();
    await host.go('put', 'a', '1');
    await host.go('snapshot', 'save', join(folder, 'a.db'));
    await shell(backups.cron);
    expect(readdirSync(textfiles)).toEqual(['etcd-backups.prom']);
    expect(await scrape()).toContain(`etcdctl_backup_newest_revision{target="${folder}"} 2`);
    await expectAlerts(backups.rules, 120, []);
    await expectAlerts(backups.rules, 200, ['EtcdBackupCheckStopped']);
    expect(await shell(backups.nagios)).toMatchObject({ code: 0, out: 'OK\n' });

    for (const path of [join(folder, 'a.db'), folder]) {
      rmSync(path, { recursive: true });
      await shell(backups.cron);
      await expectAlerts(backups.rules, 20, ['EtcdBackupCheckFailed']);
      expect(await shell(backups.nagios)).toMatchObject({ code: 2, out: expect.stringMatching(/^Error: /) });
    }
  });

  it('the rules for doctor fire for a lost quorum and a stopped check, but not for a healthy cluster', async () => {
    const { scene, shell, scrape, expectAlerts } = await monitoredHost(release);
    await expectAlerts(health.rules, 20, ['EtcdDoctorStopped']);

    const hosts = await scene.three();
    await scene.settles();
    const doctor = (command: string) => shell(command.replace(' doctor ', ` doctor ${QUIET} `));
    expect(await shell(`etcdctl context add prod ${endpointsOf(...hosts)}`)).toMatchObject({ code: 0 });
    await doctor(health.cron);
    await expectAlerts(health.rules, 10, []);
    await expectAlerts(health.rules, 35, ['EtcdDoctorStopped']);
    expect(await doctor(health.nagios)).toMatchObject({ code: 0 });

    await Promise.all([hosts[1].stop(), hosts[2].stop()]);
    await hosts[0].shows(/^etcd_server_has_leader 0/m);
    await doctor(health.cron);
    expect((await scrape()).join('\n')).toMatch(/^etcdctl_doctor_findings\{code="no-leader",level="fail",/m);
    await expectAlerts(health.rules, 10, ['EtcdDoctorFailed']);
    expect(await doctor(health.nagios)).toMatchObject({ code: 2, out: expect.stringMatching(/^FAIL /) });

    await hosts[0].stop();
    await doctor(health.cron);
    await expectAlerts(health.rules, 10, ['EtcdDoctorFailed']);
  });

  it.each([
    ['EtcdBackupCheckStopped', backups, 'etcdctl_backup_check_timestamp_seconds'],
    ['EtcdDoctorStopped', health, 'etcdctl_doctor_timestamp_seconds'],
  ])('%s fires if one node of three vanishes, or has never had the program', async (alert, page, metric) => {
    const { folder, shell, expectAlerts } = await monitoredHost(release);
    const reports = (instance: string, minutes: number): Series => ({
      series: `${metric}{instance="${instance}",target="${page === backups ? folder : 'prod'}"}`,
      values: `0+60x${minutes}`,
    });
    const two = [reports('b', 300), reports('c', 300)];
    await expectAlerts(page.rules, 300, [], [reports('a', 300), ...two]);
    await expectAlerts(page.rules, 300, [alert], [reports('a', 60), ...two]);
    const oldPod = { ...reports('b', 60), series: reports('b', 60).series.replace('{', '{pod="old",') };
    await expectAlerts(page.rules, 300, [], [oldPod, ...two]);
    await shell(`missing-${page.cron}`);
    await expectAlerts(page.rules, 20, [alert], two);
    await shell(`echo Incorrect Usage. ${page.cron}`);
    await expectAlerts(page.rules, 20, ['TextfileUnreadable'], two);
  });

  it('node_exporter serves the files of several checks together, also of failed checks and odd names', async () => {
    const { scene, shell, scrape } = await monitoredHost(release);
    const authority = await issueAuthority('etcd-ca');
    const pair = await authority.issue({ commonName: 'm1', hosts: [scene.address(1)] });
    const ca = await writePair(scene.directory, 'c"a', authority);
    const { cert, key } = await writePair(scene.directory, 'm1', pair);
    scene.clientScheme = 'https';
    scene.clientFlags = [`--cacert=${ca.cert}`];
    const host = await scene.one({ 'cert-file': cert, 'key-file': key });
    await host.go('user', 'add', 'root:secret');
    await host.go('user', 'grant-role', 'root', 'root');
    await host.go('auth', 'enable');

    let count = 0;
    const write = async (command: string) =>
      (await shell(`${command} -w prometheus >"$TEXTFILES"/${++count}.prom`)).code;
    const doctor = async (context: string, flags: string) => {
      const connection = `${endpointsOf(host)} --cacert=${shellQuote(ca.cert)}`;
      expect(await shell(`etcdctl context add ${context} ${connection}`)).toMatchObject({ code: 0 });
      return write(`etcdctl --context=${context} doctor ${QUIET} ${flags}`);
    };
    expect(await doctor('good', '--user=root:secret')).toBe(0);
    expect(await doctor('login', '--user=root:wrong-secret')).not.toBe(0);
    expect(await doctor('pem', '--cert=missing.crt --key=missing.key')).not.toBe(0);
    expect(await write(`etcdctl doctor --endpoints=https://root:secret@${host.address}:9379`)).not.toBe(0);
    host.process.pause();
    expect(await doctor('frozen', '--command-timeout=1s')).not.toBe(0);
    for (const name of [String.raw`$'a"\\\n}'`, String.raw`$'b\xff'`, String.raw`$'b\xfe\r'`])
      expect(await write(`mkdir ${name}; etcdutl snapshot verify ${name}`)).toBe(1);

    const samples = await scrape();
    const verdicts = samples.filter((line) => /^\w+_ok\{/.test(line));
    expect(verdicts).toHaveLength(count);
    expect(verdicts.filter((line) => !line.endsWith(' 0'))).toEqual(['etcdctl_doctor_ok{target="good"} 1']);
    expect(samples.join('\n')).not.toContain('secret');
    const expiry = samples.find((line) => line.includes(`{member="m1",source="${host.clientUrl}",target="good"}`));
    expect(Number(expiry?.split(' ')[1]) * 1000).toBe(Date.parse(new X509Certificate(pair.cert).validTo));
  });

  it('the judges refuse a wrong unit, a repeated series and a wrong alert', async () => {
    const { textfiles, shell, scrape, expectAlerts } = await monitoredHost(release);
    await shell(backups.cron);
    await expect(expectAlerts(backups.rules, 20, [])).rejects.toThrow('EtcdBackupCheckFailed');
    const good = readFileSync(join(textfiles, 'etcd-backups.prom'), 'utf8');
    writeFileSync(join(textfiles, 'other.prom'), good);
    await expect(scrape()).rejects.toThrow('served samples');
    writeFileSync(join(textfiles, 'other.prom'), good.replaceAll('_seconds', '_days'));
    await expect(scrape()).rejects.toThrow('use base unit');
  });
}

if ([PROMTOOL, NODE_EXPORTER].every((program) => spawnSync(program, ['--version']).status === 0))
  describeNewestEtcd('-w prometheus', defineTests);
else skipped('-w prometheus', 'needs promtool and prometheus-node-exporter on PATH, or in PROMTOOL and NODE_EXPORTER');
