/** The recipes of docs/guides/recovery.md for a lost root password, on real etcd. The commands are read from that page. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { type EtcdRelease, findRelease, findReleases, lastOrEach } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { eventually, type Host, Scene } from '../doctor/incidents/scene.ts';

const section = readFileSync('docs/guides/recovery.md', 'utf8')
  .split(/^## /m)
  .find((text) => text.startsWith('The root password is lost'))!;
const [makeCertificate = '', flags = '', setPassword = ''] = [...section.matchAll(/```sh\n(.*)\n```/g)].map(
  ([, line]) => line,
);

async function lockedOut(release: EtcdRelease): Promise<[Scene, Host]> {
  const scene = new Scene(release);
  onTestFinished(() => scene.end());
  const host = await scene.one();
  for (const line of [
    'put kept value',
    'user add root:lost',
    'role add root',
    'user grant-role root root',
    'auth enable',
  ])
    await host.go(...line.split(' '));
  await host.stop();
  return [scene, host];
}

async function expectNewPassword(scene: Scene, host: Host): Promise<void> {
  expect(await host.go('--user=root:new', 'get', 'kept')).toBe('kept\nvalue\n');
  // The dial timeout also covers the login, for which the member computes a password hash.
  const withOld = scene.go(`--endpoints=${host.clientUrl}`, '--dial-timeout=30s', '--user=root:lost', 'get', 'kept');
  await expect(withOld).rejects.toThrow('authentication failed');
}

describeReleases([findRelease('3.3') ?? [], lastOrEach(findReleases())].flat(), 'etcd', (release) => {
  it('a client certificate with the CN root can set a new root password', { timeout: 180_000 }, async () => {
    const [scene, host] = await lockedOut(release);
    const local = (line: string): string => line.replaceAll('127.0.0.1', host.address).replaceAll(':2379', ':9379');
    await scene.paste(local(makeCertificate));
    const changes = Object.fromEntries(flags.split(' ').map((flag) => local(flag).slice(2).split('=')));
    host.start(changes);
    await eventually(() => scene.paste(`echo new | ${local(setPassword)} --interactive=false`));
    await host.stop();
    host.flags = {};
    host.start();
    await expectNewPassword(scene, host);
  });

  it('a snapshot that is salvaged with --disable-auth lets the user set a new root password', {
    timeout: 180_000,
  }, async () => {
    const [scene, host] = await lockedOut(release);
    const salvage = /`(etcdutl salvage [^`]*)`/.exec(section)?.[1] ?? '';
    await scene.paste(salvage.replace('DATA-DIR', shellQuote(host.dataDir)));
    await scene.paste(`etcdutl snapshot restore now.db --as m1 --data-dir ${shellQuote(host.dataDir)} --replace`);
    host.start();
    await host.serves();
    await scene.paste(`echo new | etcdctl user passwd root --interactive=false --endpoints=${host.clientUrl}`);
    await host.go('auth', 'enable');
    await expectNewPassword(scene, host);
  });
});
