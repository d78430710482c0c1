/** Whether etcd serves its JSON gateway depends on its release if it reads a configuration file. Real etcd is the judge. */
import { dump } from 'js-yaml';
import { it } from 'vitest';
import { findReleases, SERIES } from '../../../../support/servers/binaries.ts';
import { describeReleases } from '../../../../support/servers/describe-etcd.ts';
import { Gateway } from '../../../../support/servers/gateway.ts';
import { put, putProcess } from './on-node.ts';
import { eventually, type Host, Scene } from './scene.ts';

/** Restarts the host with a configuration file. Returns whether the gateway answers, and what `doctor` reports. */
async function restartWith(scene: Scene, host: Host, settings: object) {
  await host.stop();
  const config = (dataDir: string): string =>
    dump({
      name: host.name,
      'data-dir': dataDir,
      'listen-client-urls': host.clientUrl,
      'advertise-client-urls': host.clientUrl,
      'listen-peer-urls': host.peerUrl,
      'initial-advertise-peer-urls': host.peerUrl,
      'initial-cluster': `${host.name}=${host.peerUrl}`,
      ...settings,
    });
  host.start({ 'config-file': put(scene, '/real.yaml', config(host.dataDir)) });
  // doctor resolves paths below the scene's directory, so its copy of the file has a shorter data directory.
  put(scene, '/etc/etcd.yaml', config(host.dataDir.replace(scene.directory, '')));
  putProcess(scene, 100, ['etcd', '--config-file=/etc/etcd.yaml']);
  await host.serves();
  const gateway = new Gateway(new URL(host.clientUrl).host);
  const { hasGateway } = await eventually<{ hasGateway: boolean }>(() =>
    gateway.call('maintenance/status').then(
      () => ({ hasGateway: true }),
      (error: Error) => (error.message.includes('HTTP 404') ? { hasGateway: false } : Promise.reject(error)),
    ),
  ).finally(() => gateway.close());
  const args = ['--local', `--local-root=${scene.directory}`, '--only=node', '--strict'];
  const { exitCode, findings, output } = await scene.doctor(...args);
  if (exitCode !== 0) throw new Error(output);
  return { hasGateway, findings };
}

describeReleases(findReleases(process.env, SERIES), 'etcd', (release) => {
  it('doctor reports a gateway that is off only if the configuration file does not mention it', {
    timeout: 300_000,
  }, async ({ expect, onTestFinished }) => {
    const scene = new Scene(release);
    onTestFinished(() => scene.end());
    const restart = (settings: object) => restartWith(scene, scene.host(1), settings);
    const off = { code: 'gateway-off', fix: expect.stringContaining('add enable-grpc-gateway: true in ') };
    expect(await restart({})).toMatchObject(
      release.series === '3.4' ? { hasGateway: false, findings: [off] } : { hasGateway: true, findings: [] },
    );
    expect(await restart({ 'enable-grpc-gateway': true })).toEqual({ hasGateway: true, findings: [] });
    expect(await restart({ 'enable-grpc-gateway': false })).toMatchObject({ findings: [] });
  });
});
