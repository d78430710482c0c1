/** The browser in a pseudo-terminal of 80x24, with both builds. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runPrinted } from '../../../support/printed-commands.ts';
import { run, shellQuote } from '../../../support/processes/run.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { builds, commandOn, DOWN, ENTER, ESC, LEFT, SECRET, setUpFor, temporaryFile } from './set-up.ts';

/** The texts that were sent to the clipboard. */
const copiesOf = ({ output }: Screen): string[] =>
  output
    .split(`${ESC}]52;c;`)
    .slice(1)
    .map((rest) => Buffer.from(rest.slice(0, rest.indexOf('\x07')), 'base64').toString());

describe.each(builds)('browse, %s', (_build, etcdctl) => {
  const setUp = setUpFor(etcdctl);

  it('browse shows key lists, sizes, values, history and search results, each with the equivalent command', async () => {
    const { client, open } = await setUp();
    const { header } = await client.put('/app/config').value('{"name":"東京","port":9090}');
    const screen = open(['browse', '/']);
    expect(await screen.shows('$ etcdctl ls /')).toMatch(/> app\/ +3\n {2}big\/ +1\n/);
    expect(await screen.type('s', '$ etcdctl du /')).toMatch(/> big\/ +1 +20 kB ━+\n/);
    await screen.type('s', '> app/');
    await screen.type(ENTER, '> config');
    expect(await screen.type(ENTER, '$ etcdctl get --decode /app/config')).toMatch(/name: "?東京"?\nport: 9090/);
    expect(screen.output).toContain('\x1b[36mport:');
    expect(await screen.type('H', '$ etcdctl history --diff /app/config')).toMatch(
      /changed[^]*- ?port: 8080\n +\+ ?port: 9090[^]*created/,
    );
    await screen.type(LEFT.repeat(3), '> app/');
    expect(await screen.type(`/URL${ENTER}`, 'NAME (1)')).toContain('> app/db/url');
    await screen.type(LEFT.repeat(2), 'All keys');
    await screen.type('?', 'show or hide a secret value');
    expect((await client.get('a').exec()).header.revision).toBe(header.revision);
  });

  it("browse shows the time that a key's lease has left", async () => {
    const { client, open } = await setUp();
    await client.lease(900, { autoKeepAlive: false }).put('/lease/key').value('v');
    const screen = open(['browse', '/lease/']);
    await screen.shows('> key');
    expect(await screen.type(ENTER, '$ etcdctl get')).toMatch(
      /^lease [0-9a-f]+ \((900|[78]\d\d)s left at [\d:]{8}\)$/m,
    );
  });

  it('browse hides secrets until the user reveals them, also in the history view', async () => {
    const { open } = await setUp();
    for (const prefix of ['/app/db/', '/registry/secrets/default/']) {
      const screen = open(['browse', prefix]);
      await screen.shows('\n> ');
      await screen.type(ENTER, 'Press x');
      expect(await screen.type('H', 'History of')).toContain('Press x');
      for (const form of [SECRET, btoa(SECRET)]) expect(screen.output).not.toContain(form);
      await screen.type('x', SECRET);
      await screen.type(`${LEFT}x`, new RegExp(`${SECRET}[^]*etcdctl get`));
      expect(await screen.type('x', 'Press x')).not.toContain(SECRET);
    }
  });

  it('browse copies or saves a Secret only after the user has revealed it', async () => {
    const screen = (await setUp()).open(['browse', '/registry/secrets/default/']);
    const file = temporaryFile('secret.yaml');
    await screen.shows('> a');
    await screen.type(ENTER, 'Press x');
    await screen.type('y', 'Not copied');
    await screen.type('S', 'Not saved');
    await screen.type('xxy', 'Not copied');
    expect(copiesOf(screen)).toEqual([]);
    await screen.type('xy', 'clipboard');
    const yaml = `apiVersion: v1\nkind: Secret\nstringData:\n  a: ${SECRET}\n`;
    expect(copiesOf(screen)).toEqual([yaml]);
    await screen.type('S', 'Save as: _');
    await screen.type(file + ENTER, 'Saved the YAML');
    expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([yaml, 0o600]);
    await screen.type(`S${file}${ENTER}`, /Not saved: .*exists/);
  });

  it('browse includes --encryption-config in the commands that it shows for a value and its history', async () => {
    const config = temporaryFile('keys.yaml');
    writeFileSync(config, 'kind: EncryptionConfiguration\nresources: [{providers: [{identity: {}}]}]\n');
    const screen = (await setUp()).open(['browse', '/app/', `--encryption-config=${config}`]);
    await screen.shows('> config');
    expect(await screen.type(ENTER, '$ etcdctl get')).toContain("get --decode '--encryption-config=/");
    expect(await screen.type('H', '$ etcdctl history')).toContain("history --diff '--encryption-config=/");
  });

  it('browse hides managedFields until the user reveals them', async () => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { managedFields: [{ manager: 'kubelet' }], name: 'a' } };
    const screen = (await setUp({ data: { pod } })).open(['browse']);
    await screen.shows('> pod');
    expect(await screen.type(ENTER, 'Press f')).not.toContain('kubelet');
    await screen.type('f', 'manager: kubelet');
    expect(await screen.type('H', 'created by kubelet')).not.toContain('manager: kubelet');
    await screen.type('f', 'manager: kubelet');
  });

  it('browse reuses measured sizes when moving between levels, until the user presses r', async () => {
    const { client, open } = await setUp();
    const screen = open(['browse', '/app/']);
    await screen.shows('> config');
    await screen.type('s', /> db\/ +2 +41 B ━+\n {2}config +40 B ━+/);
    await client.put('/app/db/url').value('x'.repeat(989));
    await screen.type(ENTER, /> password +23 B ━+\n {2}url +18 B/);
    await screen.type('r', /url +1.0 kB ━+ .*\n> password +23 B [━╸] *\n/);
    await screen.type(`s${LEFT}`, /WRITES\/S\n {2}config\n> db\//);
  });

  it('browse --rev shows a past revision of a cluster or snapshot, and explains a revision that does not exist', async () => {
    const { cluster, client, open } = await setUp();
    const past = BigInt((await client.put('/app/config').value('earlier')).header.revision);
    await client.put('/app/config').value('later');
    await client.delete().prefix('/app/db/');
    await client.kv.compact({ revision: `${past}`, physical: true });
    const file = temporaryFile('s.db');
    writeFileSync(file, await cluster.snapshot());
    for (const browse of [['browse'], ['snapshot', 'browse', file]]) {
      const screen = open([...browse, '/app/', `--rev=${past}`]);
      expect(await screen.shows(`PAST r${past}`)).toMatch(/> config\n {2}db\/ +\(deleted\) +2\n/);
      expect(commandOn(await screen.type(ENTER, '\nearlier'))).toContain(`--rev=${past} /app/config`);
      const sizes = await screen.type(`${LEFT}s`, /> db\/ .* 41 B/);
      expect((await runPrinted(commandOn(sizes))).out).toContain('41 B');
      const refusal = (revision: bigint) => open([...browse, `--rev=${revision}`]).shows('exit code 1.');
      expect(await refusal(past - 1n)).toMatch(new RegExp(`has been compacted\n.*revisions? ${past}`));
      expect(await refusal(past + 3n)).toMatch(new RegExp(`future revision\n.* ${past + 2n}`));
    }
  });

  it('browse treats Esc as a separate keystroke even if another key follows immediately', async () => {
    const screen = (await setUp()).open(['browse', '/']);
    await screen.shows('> app/');
    await screen.type(ENTER, '> config');
    await screen.type(ESC, '> app/');
    await screen.type(`${ENTER}${ESC}j`, '> big/');
    await screen.type(`${ENTER}${ESC}${DOWN}`, '> odd/');
    await screen.type(`/abc${ESC}k`, '> big/');
    await screen.type(`${ENTER}?${ESC}${ESC}/`, /> big\/[^]*Search keys/);
    await screen.type(`${ESC}q`, 'exit code 0.');
  });

  it('browse escapes control characters in a key, and shows a command that bash reads as the same key', async () => {
    const screen = (await setUp()).open(['browse', '/odd/'], { NO_COLOR: '1' });
    await screen.shows(String.raw`> "\x1b]0;title\a"`);
    const text = await screen.type(ENTER, String.raw`a\x1b[2Jb\rc\u009b`);
    expect(screen.output).not.toContain('\x1b]');
    expect(screen.output, 'no colours').not.toMatch(/\[\d+m/);
    const argument = /--decode (\S*)/.exec(text)![1];
    expect(execFileSync('bash', ['-c', `printf %s ${argument}`], { encoding: 'utf8' })).toBe('/odd/\x1b]0;title\x07');
  });

  it('browse aligns columns with wide characters at any terminal size', async () => {
    const screen = (await setUp()).open(['browse', '/']);
    const countCells = (column: number) =>
      [3, 7].map((row) => screen.terminal.buffer.active.getLine(row)?.getCell(column)?.getChars());
    await screen.shows(/[東京]…[東京]+\/ +1\n/);
    expect(countCells(68)).toEqual(['3', '1']);
    screen.resize(5, 3);
    screen.resize(160, 30);
    await screen.shows(/京\/ +1\n{20}\$ /);
    expect(countCells(132)).toEqual(['3', '1']);
  });

  it('browse loads more keys when the selection reaches the end of a long list', async () => {
    const many = Object.fromEntries(Array.from({ length: 2100 }, (_, at) => [`k${1000 + at}`, '']));
    const screen = (await setUp({ data: many })).open(['browse']);
    await screen.shows('NAME (first 2000)');
    expect(await screen.type('G', 'NAME (2100)')).toContain('> k2999');
    await screen.type(DOWN, '> k3000');
  });

  it("browse shows the members, the leader, the quota usage and doctor's findings", async () => {
    const { cluster, open } = await setUp({ size: 3 });
    await cluster.member('m3').stop();
    const screen = open(['browse', '--command-timeout=2s']);
    await screen.shows('> app/');
    const text = await screen.type('m', 'FAIL members: m3');
    expect(text).toMatch(/m[12] +leader .* of 2.1 GB, 0%/);
    expect(text).toContain('\nm3 does not answer');
  });

  it('browse shows a restricted user the prefix that their role may read', async () => {
    const { client, open } = await setUp({ auth: true });
    const role = await client.role('app').create();
    await role.grant({ permission: 'Read', range: client.range({ prefix: '/app/' }) });
    await (await client.user('app').create('pw')).addRole('app');
    const screen = open(['browse'], { ETCDCTL_USER: 'app:pw' });
    await screen.shows(/\n\/app\/\n.*WRITES\/S\n> config/);
    await screen.type('w', 'Changes of /app/\n0 writes');
    expect(await screen.type(LEFT.repeat(3), '> /app/')).toContain('NAME (1)');
    await screen.type(ENTER, /WRITES\/S\n> config/);
    await screen.type(ENTER, 'port: 8080');
    await client.put('/app/config').value('changed');
    await screen.shows('\nchanged');
  });

  it('snapshot browse shows the keys of a snapshot file', async () => {
    const { cluster, client, open } = await setUp();
    await client.put('/app/config').value('later');
    const file = temporaryFile('s.db');
    writeFileSync(file, await cluster.snapshot());
    await cluster.stop();
    const screen = open(['snapshot', 'browse', file, '/app/']);
    expect(await screen.shows(`$ etcdutl snapshot ls '${file}' /app/`)).toMatch(/db\/ +2/);
    await screen.type(ENTER, '\nlater');
    await screen.type('H', /- ?port: 8080/);
    await screen.type(`${LEFT}${LEFT}s`, /> db\/ +2 +41 B/);
    await screen.type('q', 'exit code 0.');
  });

  it.each([
    ['q', 0],
    ['\x03', 0],
    ['SIGTERM', 143],
    ['SIGHUP', 0],
  ])('browse restores the terminal when it is ended by %j', async (end, code) => {
    const screen = (await setUp()).open(['browse']);
    await screen.shows('> app/');
    if (end.startsWith('SIG')) process.kill(screen.pid, end);
    expect(await screen.type(end.startsWith('SIG') ? '' : end, `exit code ${code}.`)).toMatch(
      /^pid .*\nmodes restored\n/,
    );
    expect(screen.output.lastIndexOf('\x1b[?25h')).toBeGreaterThan(screen.output.lastIndexOf('\x1b[?25l'));
  });

  it('browse ignores a key that has no name', async () => {
    const screen = (await setUp()).open(['browse', '/']);
    await screen.shows('> app/');
    // Each key clears the notice of the key before it, so only the unknown key can leave a notice.
    await screen.type('z', 'z does nothing here');
    expect(await screen.type('\x1b[99~', /^(?![^]*z does nothing)/)).not.toContain('does nothing');
  });

  it.each(['SIGTSTP', 'SIGSTOP'])('browse reads single keys again after %s and fg', async (signal) => {
    const screen = new Screen(['bash', '--norc', '-i'], { ...(await setUp()).env, PS1: 'ready> ' });
    onTestFinished(() => screen.close());
    await screen.type(`sh -c 'echo "browser $$."; exec "$@"' sh ${shellQuote(etcdctl)} browse /\r`, '> app/');
    process.kill(Number(/browser (\d+)\./.exec(screen.output)?.[1]), signal);
    await screen.shows(/Stopped[^]*ready>/);
    if (signal === 'SIGTSTP') expect(screen.terminal.buffer.active.type).toBe('normal');
    await screen.type('fg\r', /^(?![^]*Stopped)[^]*> app\//);
    await screen.type('j', '> big/');
    await screen.type('q', 'ready>');
  });

  it('browse exits when the terminal is closed', async () => {
    const screen = (await setUp()).open(['browse']);
    await screen.shows('> app/');
    const status = `/proc/${screen.pid}/status`;
    const isRunning = () => existsSync(status) && !readFileSync(status, 'utf8').includes('zombie');
    expect(isRunning()).toBe(true);
    await screen.close();
    await expect.poll(isRunning, { timeout: 30_000 }).toBe(false);
  });

  it('browse refuses to run without a terminal', async () => {
    const { exitCode, stderr } = await run({
      argv: [etcdctl, 'browse'],
      env: { ...(await setUp()).env, PATH: process.env.PATH },
    });
    expect([exitCode, stderr.toString()]).toEqual([128, expect.stringContaining('browse needs a terminal')]);
  });
});
