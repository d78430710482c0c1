/** kubeadm takes the address of the default route, unless its command or its configuration names an address. */
import { expect, it } from 'vitest';
import { X509Certificate } from 'node:crypto';
import { stepByStep } from '../../../../../../src/base/advice/advice.ts';
import { renewalAdvice } from '../../../../../../src/ecosystem/distributions/index.ts';
import { textOf } from '../../../../../support/advice.ts';
import { examine, up } from '../../facts.ts';
import { dataOf, networkOf } from '../../node-facts.ts';
import { peerUrl } from '../scenes.ts';
import { issue, served, withFiles } from './pki.ts';

const { cert, key } = await issue({ usages: ['server'] });
const network = networkOf({ addresses: () => ['198.51.100.10', '10.0.0.1'] });

it.each([
  [16, 'v1beta2'],
  [30, 'v1beta3'],
  [34, 'v1beta4'],
])("on Kubernetes 1.%i, a new certificate gets the address of the member's settings", async (release, version) => {
  const facts = withFiles(
    { 'peer.crt': cert, 'peer.key': key },
    { network },
    { kubernetesRelease: async () => release },
  );
  expect((await examine(facts(), 'certificates')).findings[0]?.fix).toMatch(
    new RegExp(`kubeadm.k8s.io/${version}.*advertiseAddress: "10.0.0.1".* >>FILE; .*certs etcd-peer --config=FILE$`),
  );
});

it('from another host, a new certificate gets the address of the member list', async () => {
  const { findings } = await examine(await served({ usages: ['client'] })(), 'certificates');
  expect(findings[0]?.fix).toContain('advertiseAddress: "10.0.0.1"');
});

it('a certificate need not name a peer URL that the member has left', async () => {
  const states = [up(1, {}, { peerURLs: [peerUrl(9)] }), up(2), up(3)];
  const facts = withFiles(
    {},
    { data: dataOf(0n) },
    { states: async () => states, members: states.map(({ member }) => member) },
  );
  expect((await examine(facts(), 'certificates')).findings).toEqual([]);
});

it.each([
  ['https://192.0.2.10:6443', '--apiserver-advertise-address=192.0.2.10\n'],
  ['https://192.0.2.10:8443', '--apiserver-advertise-address=192.0.2.10 --apiserver-bind-port=8443\n'],
  ['https://balancer.test:8443', '--apiserver-advertise-address=192.0.2.10\n'],
])("a new kubelet.conf for the server %s is made with the node's own address", async (server, flags) => {
  const certificate = new X509Certificate((await issue({ commonName: 'system:node:n1' })).cert);
  const kubelet = { need: 'new-kubeconfig', node: 'n1', server } as const;
  const known = { memberPart: undefined, mayBeOldKubeadm: false, address: '192.0.2.10' };
  expect(textOf(stepByStep(renewalAdvice({ ...known, certificate, kubelet })))).toContain(flags);
});
