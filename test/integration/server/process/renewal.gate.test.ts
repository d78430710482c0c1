// @also standalone
import { once } from 'node:events';
import { dirname } from 'node:path';
import { connect } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { OwnCluster } from '../../../support/servers/own-cluster.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';

async function nameAt(port: number): Promise<unknown> {
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const { subject } = socket.getPeerCertificate();
  socket.destroy();
  return subject.CN;
}

it('the first connection after a renewal gets the new certificate, on the client port and on the peer port', async () => {
  const cluster = await OwnCluster.started({ size: 1, hasTls: true });
  onTestFinished(() => cluster.end());
  const { client, peer } = cluster.places[0]!;
  expect([await nameAt(client), await nameAt(peer)]).toEqual(['member', 'member']);
  const renewed = await (await issueAuthority('next')).issue({ commonName: 'renewed', hosts: ['127.0.0.1'] });
  await writePair(dirname(cluster.caFile!), 'member', renewed);
  expect([await nameAt(client), await nameAt(peer)]).toEqual(['renewed', 'renewed']);
});
