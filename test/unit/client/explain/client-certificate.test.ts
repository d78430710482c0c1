import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { readEndpoints } from '../../../../src/client/endpoints/endpoints.ts';
import { explainEndpoints } from '../../../../src/client/explain/index.ts';
import { certificateProblem } from '../../../../src/client/explain/tls.ts';
import { TransportFailure } from '../../../../src/protocol/grpc/index.ts';
import { type Authority, type CertificateRequest, issueAuthority } from '../../../support/pki.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const directory = temporaryFolder('flaws-');
let authority: Authority;
beforeAll(async () => {
  authority = await issueAuthority('ca');
});

it.each<[string, Partial<CertificateRequest>, RegExp | undefined]>([
  ['good', { client: true }, undefined],
  ['for both sides', {}, undefined],
  ['future', { future: true }, /^it is not valid yet: its validity begins on \d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/],
  ['expired', { expired: true }, /^it has expired on \d{4}-/],
  ['for servers', { server: true }, /^it is not meant for clients/],
])(
  'the client certificate check gives the right result for a certificate that is %s',
  async (name, request, expected) => {
    const path = join(directory, name);
    const { cert } = await authority.issue({ commonName: 'client', ...request });
    // Windows tools write files with a byte order mark, and the problem must be found in such files too.
    for (const text of [cert, `\ufeff${cert}`]) {
      await writeFile(path, text);
      const flaw = certificateProblem({ certFile: path })?.text;
      if (expected === undefined) expect(flaw).toBeUndefined();
      else expect(flaw).toMatch(expected);
    }
  },
);

it('the client certificate check reports nothing for a missing file or a file without a certificate', async () => {
  await writeFile(join(directory, 'empty'), '');
  expect(certificateProblem({ certFile: join(directory, 'empty') })).toBeUndefined();
  expect(certificateProblem({ certFile: join(directory, 'missing') })).toBeUndefined();
});

it('if the server rejects an expired client certificate, the hint says to renew the certificate', async () => {
  const certFile = join(directory, 'rejected');
  await writeFile(certFile, (await authority.issue({ commonName: 'client', expired: true })).cert);
  const failure = new TransportFailure('tls', 'ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE', 'etcd:2379', 'alert', undefined);
  const explanations = explainEndpoints({
    tls: { certFile, keyFile: 'key', caFile: '', serverName: '', skipVerify: false },
    endpoints: [{ endpoint: readEndpoints(['https://etcd:2379'], false)[0]!, failure, isConnected: false }],
  });
  expect(explanations).toMatchObject([{ hint: expect.stringMatching(/^renew the client certificate/) }]);
});
