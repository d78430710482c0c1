/** Clusters of real etcd 3.3 whose certificates 3.4 would refuse reach 3.4 by doing what the check says. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { UpgradeReport } from '../../../../src/ecosystem/upgrade/index.ts';
import { textOf } from '../../../support/advice.ts';
import { type CertificateRequest, issueAuthority, writePair } from '../../../support/pki.ts';
import { findRelease } from '../../../support/servers/binaries.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { skipped } from '../../../support/skipped.ts';
import { eventually } from '../../../support/until.ts';
import { put } from '../doctor/incidents/on-node.ts';
import { endpointsOf, type Host, Scene } from '../doctor/incidents/scene.ts';

const [e33, e34] = [findRelease('3.3'), findRelease('3.4')];
const QUICK = '--skip=disk,load,network';

async function check(scene: Scene, args: readonly string[]) {
  const { exitCode, output } = await scene.doctor(QUICK, '--upgrade-to=3.4', ...args);
  const { upgrade }: { upgrade: UpgradeReport } = JSON.parse(output.slice(0, output.lastIndexOf('}') + 1));
  // The members' settings cannot be read from outside, so the exit code is never 0.
  const found = upgrade.obstacles.filter(({ code }) => code !== 'not-checked');
  return {
    exitCode,
    found: [...new Set(found.map(({ level, code }) => `${level} ${code}`))],
    fix: found[0]?.fix ?? '',
  };
}

async function upgradeAll(scene: Scene, hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    await host.process.stop();
    host.release = e34;
    host.start();
    await scene.settles();
  }
  for (const host of hosts) await host.go('put', 'after', host.name);
}

if (e33 === undefined || e34 === undefined) skipped('certificates before an upgrade', 'needs etcd 3.3 and 3.4');
else
  describe('certificates before an upgrade', { timeout: 300_000 }, () => {
    it.for<[string, Partial<CertificateRequest>, string, RegExp]>([
      ['are only for servers', { server: true }, 'certificates-required', /usages serverAuth and clientAuth/],
      ['are signed with SHA-1', { weak: true }, 'certificate-outdated', /signed with SHA-256/],
      ['have their host only in the common name', { hosts: [] }, 'certificate-outdated', /as subjectAltName/],
    ])('peers whose certificates %s reach 3.4 with the advised certificates', async ([, flaw, code, fix], test) => {
      const scene = new Scene(e33);
      test.onTestFinished(() => scene.end());
      const authority = await issueAuthority('ca');
      const names = ['127.0.0.1', 'localhost'];
      const issue = async (changes: Partial<CertificateRequest>) =>
        writePair(
          scene.directory,
          'peer',
          await authority.issue({ commonName: 'localhost', hosts: names, ...changes }),
        );
      await issue(flaw);
      put(scene, 'ca.crt', authority.cert);
      scene.peerScheme = 'https';
      const hosts = [1, 2, 3].map((number) => scene.host(number));
      const ports = await lastingPorts(3);
      const urls = ports.map((port) => `https://localhost:${port}`);
      for (const [at, host] of hosts.entries())
        host.start({
          'listen-peer-urls': `https://127.0.0.1:${ports[at]}`,
          'initial-advertise-peer-urls': urls[at],
          'initial-cluster': hosts.map(({ name }, index) => `${name}=${urls[index]}`).join(),
          'peer-cert-file': 'peer.crt',
          'peer-key-file': 'peer.key',
          'peer-trusted-ca-file': 'ca.crt',
          'peer-client-cert-auth': String(code !== 'certificates-required'),
        });
      await scene.settles();
      const args = [endpointsOf(...hosts)];
      await eventually(async () =>
        expect(await check(scene, args)).toEqual({
          exitCode: 1,
          found: [`fail ${code}`],
          fix: expect.stringMatching(fix),
        }),
      );
      expect((await scene.doctor(QUICK, ...args)).exitCode).toBe(0);
      await issue({});
      expect((await check(scene, args)).found).not.toContainEqual(expect.stringMatching(/^fail/));
      await upgradeAll(scene, hosts);
    });

    it('a member with only a trusted CA serves clients without a certificate on 3.4 after the advised edit', async (test) => {
      const scene = new Scene(e33);
      test.onTestFinished(() => scene.end());
      const authority = await issueAuthority('ca');
      const request = { commonName: 'm1', hosts: [scene.address(1)], server: true };
      await writePair(scene.directory, 'server', await authority.issue(request));
      scene.clientScheme = 'https';
      scene.clientFlags = [`--cacert=${put(scene, 'ca.crt', authority.cert)}`];
      const file = (name: string): string => join(scene.directory, name);
      const host = await scene.one({
        'cert-file': file('server.crt'),
        'key-file': file('server.key'),
        'trusted-ca-file': file('ca.crt'),
      });
      const { fix } = await eventually(async () => {
        const checked = await check(scene, [endpointsOf(host)]);
        expect(checked.found).toEqual(['warn certificates-required']);
        return checked;
      });
      const [, flag = ''] = /or remove --([\w-]+)/.exec(textOf(fix)) ?? [];
      host.flags = { ...host.flags, [flag]: undefined };
      await upgradeAll(scene, [host]);
    });
  });
