/** The last note of a report without a failure says what a client needs. Real etcd is the judge. */
import { expect, it, onTestFinished } from 'vitest';
import { type EtcdRelease, findReleases, SERIES } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { endpointsOf, type Host, Scene } from './incidents/scene.ts';

function sceneOf(release: EtcdRelease): Scene {
  const scene = new Scene(release);
  onTestFinished(() => scene.end());
  return scene;
}

/** Returns the note as one line. It has to fit into two lines of the screen. */
async function noteOf(scene: Scene, host: Host): Promise<string> {
  const screen = await scene.doctorScreen(endpointsOf(host), '--skip=disk,load,network');
  const note = /^(clients +connect.*(?:\n {12}.*)*)/m.exec(screen)?.[1] ?? screen;
  expect(note.split('\n').length, screen).toBeLessThanOrEqual(2);
  return note.replaceAll(/\s+/g, ' ').trim();
}

describeReleases(findReleases(process.env, SERIES), 'etcd', (release) => {
  it("doctor's note names the URL and the APIs that etcd serves, and a password once one is needed", async () => {
    const scene = sceneOf(release);
    const host = await scene.one();
    const hasV2 = (await fetch(`${host.clientUrl}/v2/keys`)).ok;
    const gateway = release.series === '3.3' ? '/v3beta' : '/v3';
    const apis = `APIs: gRPC, JSON at ${gateway}${hasV2 ? ', v2' : '; not v2'}`;
    expect((await fetch(`${host.clientUrl}${gateway}/maintenance/status`, { method: 'POST', body: '{}' })).ok).toBe(
      true,
    );
    expect(await noteOf(scene, host)).toBe(
      `clients connect to ${host.clientUrl} (loopback) without TLS or a password. ${apis}`,
    );
    await host.go('user', 'add', 'root:secret');
    await host.go('user', 'grant-role', 'root', 'root');
    await host.go('auth', 'enable');
    scene.clientFlags = ['--user=root:secret'];
    expect(await noteOf(scene, host)).toContain(') with a password. ');
  });

  if (release.series !== '3.3')
    it("doctor's note names TLS, and says that the JSON gateway is off", async () => {
      const scene = sceneOf(release);
      scene.clientScheme = 'https';
      scene.clientFlags = ['--insecure-skip-tls-verify', '--insecure-transport=false'];
      const host = await scene.one({ 'auto-tls': 'true', 'enable-grpc-gateway': 'false' });
      expect(await noteOf(scene, host)).toMatch(/ with TLS\. APIs: gRPC; not JSON at \/v3, v2$/);
    });
});
