/**
 * Faults in certificates other than the caller's. etcd keeps connections open, so most faults break only new
 * connections.
 */
import { copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { describeIncidents } from './incident.ts';
import { follow, MANIFESTS, onNode, put, putStartTime } from './on-node.ts';
import { endpointsOf, type Scene } from './scene.ts';
import { authorities, type Fault, issue, newAuthority, secured } from './secured.ts';

/**
 * Builds an incident in which one file of a running cluster is replaced by a faulty file. The cure issues the file
 * again.
 */
function replaced(
  name: string,
  size: 1 | 3,
  from: 'node' | 'outside',
  fault: () => Fault | Promise<Fault>,
  fix: RegExp,
) {
  return {
    async build(scene: Scene) {
      const hosts = await secured(scene, size);
      await issue(scene, name, await fault());
      return from === 'node' ? onNode(scene, scene.host(1)) : [endpointsOf(...hosts)];
    },
    async cure(scene: Scene, printed: string) {
      expect(printed).toMatch(fix);
      await issue(scene, name);
    },
  };
}

const foreign = async (): Promise<Fault> => ({ by: await newAuthority() });

describeIncidents("certificates other than the caller's", [
  {
    cause: 'an expired client certificate of the API server',
    code: 'certificate-expired',
    ...replaced(
      'apiserver-etcd-client',
      1,
      'node',
      () => ({ days: -1 }),
      /^on m1: `?kubeadm certs renew apiserver-etcd-client/,
    ),
  },
  {
    cause: 'a peer certificate without the use clientAuth, from outside',
    isNightly: true,
    code: 'certificate-wrong-use',
    ...replaced(
      'm2/peer',
      3,
      'outside',
      () => ({ usages: ['server'] }),
      /kubeadm init phase certs etcd-peer --config=FILE$/,
    ),
  },
  {
    cause: 'a cluster that has ended at a restart because its peer certificates expired, from outside',
    isNightly: true,
    code: 'certificate-expired',
    async build(scene) {
      const hosts = await secured(scene, 3);
      for (const host of hosts) await host.stop();
      for (const host of hosts) await issue(scene, `${host.name}/peer`, { days: -1 });
      for (const host of hosts) host.start();
      for (const host of hosts) await host.logs(/has expired|bad certificate/);
      return [endpointsOf(...hosts)];
    },
    async cure(scene, fix) {
      expect(fix).toContain('kubeadm certs renew etcd-peer');
      for (const name of ['m1', 'm2', 'm3']) await issue(scene, `${name}/peer`);
    },
  },
  {
    cause: 'a node whose authority was made anew without its certificates',
    isNightly: true,
    code: 'certificate-untrusted',
    async build(scene) {
      await secured(scene, 1);
      put(scene, '/pki/m1/ca.crt', (await newAuthority()).cert);
      return onNode(scene, scene.host(1));
    },
    cure: async (scene) => void put(scene, '/pki/m1/ca.crt', authorities.get(scene)!.cert),
  },
  {
    cause: 'a peer certificate of another authority, from outside',
    code: 'certificate-untrusted',
    ...replaced('m2/peer', 3, 'outside', foreign, /^on m2: .*kubeadm certs renew etcd-peer/),
  },
  {
    cause: 'a server certificate without the use clientAuth, which the JSON gateway needs',
    isNightly: true,
    code: 'certificate-wrong-use',
    ...replaced(
      'm1/server',
      1,
      'node',
      () => ({ usages: ['server'] }),
      /kubeadm init phase certs etcd-server --config=FILE$/,
    ),
  },
  {
    cause: 'a peer certificate without the address from which the member connects',
    isNightly: true,
    code: 'certificate-wrong-host',
    async build(scene) {
      await secured(scene, 3);
      await issue(scene, 'm1/peer', { hosts: [scene.host(1).address] });
      return onNode(scene, scene.host(1));
    },
    cure: (scene) => issue(scene, 'm1/peer'),
  },
  {
    cause: 'keys that do not belong to their certificates, without blaming the other members',
    isNightly: true,
    code: 'certificate-key-mismatch',
    async build(scene) {
      await secured(scene, 3);
      const pki = join(scene.directory, 'pki');
      for (const stem of ['server', 'peer']) copyFileSync(join(pki, 'admin.key'), join(pki, `m1/${stem}.key`));
      return onNode(scene, scene.host(1));
    },
    async cure(scene) {
      const { output } = await scene.doctor(...onNode(scene, scene.host(1)));
      expect(output).toContain('other members listen at');
      expect(output).not.toMatch(/no other member answers|help recovery/);
      for (const stem of ['server', 'peer']) await issue(scene, `m1/${stem}`);
    },
  },
  {
    cause: 'a renewed authority that the running member has not read',
    isNightly: true,
    code: 'certificate-not-in-use',
    async build(scene) {
      await secured(scene, 1);
      const authority = await newAuthority();
      authorities.set(scene, authority);
      for (const path of ['/pki/ca.crt', '/pki/m1/ca.crt']) put(scene, path, authority.cert);
      for (const name of ['admin', 'apiserver-etcd-client', 'm1/server', 'm1/peer']) await issue(scene, name);
      return onNode(scene, scene.host(1));
    },
    cure: (scene, fix) => follow(scene, scene.host(1), fix),
  },
  {
    cause: "an authority's file that is newer than the process, on a node without clients' certificates",
    isNightly: true,
    code: 'certificate-not-in-use',
    async build(scene) {
      await secured(scene, 1);
      for (const path of [`${MANIFESTS}/kube-apiserver.yaml`, 'pki/apiserver-etcd-client.crt'])
        rmSync(join(scene.directory, path));
      const authority = await newAuthority();
      authorities.set(scene, authority);
      for (const path of ['/pki/ca.crt', '/pki/m1/ca.crt']) put(scene, path, authority.cert);
      for (const name of ['admin', 'm1/server', 'm1/peer']) await issue(scene, name);
      const args = onNode(scene, scene.host(1));
      putStartTime(scene, 100, Date.now() - 60_000);
      return args;
    },
    async cure(scene, fix) {
      // After the restart, the file is newer than the process again, but its content is what the process has read.
      const args = await follow(scene, scene.host(1), fix);
      putStartTime(scene, 100, Date.now() - 60_000);
      return args;
    },
  },
  {
    cause: 'a renewed certificate in a file that only the definition names',
    isNightly: true,
    code: 'certificate-not-in-use',
    async build(scene) {
      await secured(scene, 1);
      await issue(scene, 'm1/server', { days: -1 });
      await issue(scene, 'm1/renewed');
      const stem = join(scene.directory, 'pki/m1/renewed');
      return onNode(scene, scene.host(1), { 'cert-file': `${stem}.crt`, 'key-file': `${stem}.key` });
    },
    cure: (scene, fix) => follow(scene, scene.host(1), fix),
  },
]);
