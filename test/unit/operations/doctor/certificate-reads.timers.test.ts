import { X509Certificate } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { runDoctor } from '../../../../src/operations/doctor/index.ts';
import { finish, SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { sound } from './causes/certificates/pki.ts';

it("doctor reads this client's certificate files once, however many certificates the members serve", async () => {
  const deps = new SimulatedCluster().dependencies();
  const certificateFiles = vi.fn<typeof deps.inspector.certificateFiles>(async () => []);
  const certificate = async () => ({ host: '10.0.0.1', certificate: new X509Certificate(sound.cert) });
  const inspector = { ...deps.inspector, certificate, certificateFiles };
  await finish(runDoctor({ ...deps, inspector }, { checks: ['certificates'] }));
  expect(certificateFiles).toHaveBeenCalledTimes(1);
});
