import { truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { tarOf } from '../../../support/archives.ts';
import { runCli } from '../../../support/cli.ts';
import { RECORDED_RELEASES, recordedLog, recordedLogs } from '../../../support/etcd-logs/recorded.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const folder = temporaryFolder('doctor-log-');

function saved(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const doctor = (stdin: string | Uint8Array, ...more: string[]) =>
  runCli(['doctor', '--log', '-', ...more], undefined, { stdin });
const HEALTHY = recordedLog('3.5', 'healthy/single');

describe('doctor --log', () => {
  it.each(RECORDED_RELEASES)('passes exactly the healthy logs of %s, even with --strict', async (release) => {
    const logs = Object.entries(recordedLogs(release));
    const passed: string[] = [];
    for (const [name, log] of logs) if ((await doctor(log, '--strict')).code === 0) passed.push(name);
    // In the log "killed", a good start follows the kill.
    const healthy = logs.map(([name]) => name).filter((name) => name.startsWith('healthy/') || name === 'killed');
    // From 3.6 on, etcd does not log that an alarm was disarmed, so doctor warns that it may still stand.
    expect(passed).toEqual(healthy.filter((name) => release < '3.6' || name !== 'healthy/alarm-disarmed'));
  });

  it('names the cause, quotes the line, and exits with 1', async () => {
    const { code, out } = await doctor(recordedLog('3.3', 'unknown-flag'));
    expect(out).toMatch(
      /^FAIL {2}log {2}etcd has exited: .* --quota-backend-byte\. Its log says: "flag provided but not defined/,
    );
    expect(code).toBe(1);
  });

  it('says what an "ok" covers, and mentions a failure that was cured', async () => {
    const { code, out } = await doctor(recordedLog('3.5', 'healthy/cured'));
    expect(out).toMatch(/^ok .*serves when its log ends at 20.*\n.*\nnote .*at 20.*flag provided/);
    expect(code).toBe(0);
  });

  it('reads no connection settings, and opens no client', async () => {
    const { code, configs } = await doctor(
      HEALTHY,
      '--cacert=/missing/ca.crt',
      '--context=missing',
      '--endpoints=127.0.0.1:1',
    );
    expect([code, configs]).toEqual([0, []]);
  });

  it.each([
    ['nothing', '', '0 lines'],
    [
      'the log of a client',
      'Error: context deadline exceeded\n',
      'Other programs say: "Error: context deadline exceeded"',
    ],
    ['a healthy log that is cut short in its compression', gzipSync(HEALTHY).subarray(0, -8), 'cut short'],
  ])('does not pass %s', async (_, input, text) => {
    const { code, out } = await doctor(input);
    expect(out).toContain(text);
    expect(code).toBe(1);
  });

  it('judges the files of different members apart, as arguments and in an archive', async () => {
    const files = { 'a.log': 'flag provided but not defined: -x\n', 'b.log': HEALTHY };
    const paths = Object.entries(files).map(([name, text]) => saved(name, text));
    expect((await runCli(['doctor', '--log', ...paths], undefined)).out).toMatch(
      /^FAIL {2}log {2}.*a\.log: etcd has exited/,
    );
    expect((await doctor(tarOf(files))).out).toMatch(/^FAIL {2}log {2}.*a\.log: etcd has exited/);
  });

  it("takes a pod's numbered files for the runs of one member", async () => {
    const paths = [saved('0.log', 'flag provided but not defined: -x\n'), saved('1.log', HEALTHY)];
    expect((await runCli(['doctor', '--log', ...paths], undefined)).code).toBe(0);
  });

  it('gives the rule and the line in JSON', async () => {
    const { out } = await doctor(`a title\n${recordedLog('3.3', 'unknown-flag')}`, '-w', 'json');
    const checks = [{ check: 'log', code: 'setting-refused', values: { rule: 'unknown-flag', line: 2 } }];
    expect(JSON.parse(out)).toMatchObject({ ok: false, checks });
  });

  it('refuses a missing file, a folder, a file above the limit, and a check that needs a cluster', async () => {
    const errorOf = async (...args: string[]): Promise<string> => (await runCli(['doctor', ...args], undefined)).err;
    const large = saved('large', '');
    truncateSync(large, 4 * 2 ** 30 + 1);
    expect(await errorOf(`--log=${join(folder, 'missing')}`)).toContain('no such file');
    expect(await errorOf(`--log=${folder}`)).toContain('is a folder');
    expect(await errorOf(`--log=${large}`)).toContain('the log is larger than 4 GiB');
    expect(await errorOf('--log=-', '--hash')).toContain('--hash needs a cluster');
  });
});
