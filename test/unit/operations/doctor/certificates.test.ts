import { X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import type { FileCertificate } from '../../../../src/operations/cluster/index.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { type Authority, issueAuthority, type Subject, type Validity } from '../../../../src/server/pki/index.ts';
import { down, examine, factsOf, now, up } from './facts.ts';

const dayMs = 24 * 60 * 60 * 1000;
const days = (from: number, to: number): Validity => ({
  notBefore: new Date(now.getTime() + from * dayMs),
  notAfter: new Date(now.getTime() + to * dayMs),
});

let kubeadm: Authority;
beforeAll(async () => {
  kubeadm = await issueAuthority('etcd-ca', days(-400, 4000));
});

const issue = async (
  validity: Validity,
  authority = kubeadm,
  names: Partial<Subject> = {},
): Promise<X509Certificate> => {
  const subject: Subject = {
    commonName: 'm1.example',
    hosts: ['m1.example', '10.0.0.1'],
    usages: ['server'],
    ...names,
  };
  return new X509Certificate((await authority.issue(subject, validity)).cert);
};

const checkCertificates = async (facts: Facts) => (await examine(facts, 'certificates')).findings;

async function servedFinding(certificate: X509Certificate, use: 'client' | 'peer' = 'client', host = '10.0.0.1') {
  const served: Facts['certificate'] = async (_, asked) => (asked === use ? { host, certificate } : undefined);
  return checkCertificates(factsOf([up(1)], { certificate: served }));
}

describe('the certificate of a member', () => {
  it.each([
    [19, 'on its host: kubeadm alpha certs renew etcd-peer'],
    [20, 'on its host: kubeadm certs renew etcd-peer'],
  ])(
    "the renewal on Kubernetes 1.%i has only the command of that release, whatever etcd's release is",
    async (release, fix) => {
      const certificate = await issue(days(-400, -1), kubeadm, { usages: ['server', 'client'] });
      const facts = factsOf([up(1, { version: '3.4.3' })], {
        certificate: async (_, use) => (use === 'peer' ? { host: '10.0.0.1', certificate } : undefined),
        kubernetesRelease: async () => release,
      });
      expect(await checkCertificates(facts)).toMatchObject([{ fix }]);
    },
  );

  it.each([
    [30.5, []],
    [
      20.5,
      [
        {
          level: 'warn',
          code: 'certificate-expiring',
          member: 'm1',
          text: 'its server certificate expires in 20 days',
        },
      ],
    ],
    [5.5, [{ level: 'fail', member: 'm1', text: 'its server certificate expires in 5 days' }]],
    [0.5, [{ level: 'fail', member: 'm1', text: 'its server certificate expires in less than a day' }]],
    [
      -1.5,
      [
        {
          level: 'fail',
          code: 'certificate-expired',
          member: 'm1',
          text: 'its server certificate has expired 1 day ago',
        },
      ],
    ],
  ])('doctor gives the right finding for a certificate that is valid for %d more days', async (left, findings) => {
    expect(await servedFinding(await issue(days(-400, left)))).toMatchObject(findings);
  });

  it('doctor suspects a wrong clock if a certificate is not valid yet', async () => {
    expect(await servedFinding(await issue(days(1, 300)))).toMatchObject([
      {
        level: 'fail',
        text: 'its server certificate is not valid before 2026-12-02T00:00:00Z',
        fix: expect.stringMatching(
          /^check the clocks of this machine and of the machine that issued .* replace the certificate: /,
        ),
      },
    ]);
  });

  it("doctor requires a member's certificate to name the host in its URL", async () => {
    const certificate = await issue(days(-1, 300));
    expect(await servedFinding(certificate, 'peer', 'm1.example')).toEqual([]);
    expect(await servedFinding(certificate, 'peer', '10.0.0.2')).toMatchObject([
      {
        level: 'fail',
        text: expect.stringMatching(/^its peer certificate is not for 10\.0\.0\.2, .* DNS:m1\.example/),
      },
    ]);
  });

  it('doctor suggests renewing a certificate with kubeadm only if kubeadm issued it', async () => {
    const own = await issueAuthority('our own', days(-1, 4000));
    const certificates = [await issue(days(-364, 1)), await issue(days(-364, 1), own)];
    const fixes = await Promise.all(certificates.map((certificate) => servedFinding(certificate, 'peer')));
    expect(fixes.flat().map(({ fix }) => fix)).toEqual([
      'on its host: kubeadm certs renew etcd-peer',
      'on its host: issue a new certificate for the same names',
    ]);
  });

  it('doctor suggests the rotate commands of k3s and RKE2 for a certificate of their authority', async () => {
    const rancher = await issueAuthority('etcd-server-ca@1760000000', days(-1, 4000));
    expect(await servedFinding(await issue(days(-364, 1), rancher))).toMatchObject([
      { fix: expect.stringMatching(/^on its host: with RKE2, .*rke2 certificate rotate.*k3s certificate rotate/) },
    ]);
  });

  it('doctor warns of a fresh certificate of 20 days only if its issuer renews nothing until a restart', async () => {
    const rancher = await issueAuthority('etcd-server-ca@1760000000', days(-1, 4000));
    const other = await issueAuthority('cert-manager', days(-1, 4000));
    expect(await servedFinding(await issue(days(-1, 20), rancher))).toMatchObject([{ level: 'warn' }]);
    expect(await servedFinding(await issue(days(-1, 20), other))).toEqual([]);
  });

  it.each<[Partial<Subject>, string]>([
    [{ commonName: 'etcd-server', organizations: ['etcd-server'] }, '; k0s does that when it is restarted'],
    [{ commonName: '10.0.0.1', organizations: ['etcd-peer'] }, '; k0s does that when it is restarted'],
    [{ commonName: 'kube-etcd' }, ''],
    [{ organizations: ['example'] }, ''],
  ])(
    'doctor does not suggest kubeadm for a certificate of %j, although its authority is named etcd-ca',
    async (names, more) => {
      expect(await servedFinding(await issue(days(-364, 1), kubeadm, names))).toMatchObject([
        { fix: `on its host: issue a new certificate for the same names${more}` },
      ]);
    },
  );

  it('doctor skips the certificate at a peer URL that it cannot reach', async () => {
    const served = { host: '10.0.0.1', certificate: await issue(days(-1, 300.5)) };
    const certificate: Facts['certificate'] = async (_, use) =>
      use === 'peer' ? Promise.reject(new Error('refused')) : served;
    expect(await examine(factsOf([up(1)], { certificate }), 'certificates')).toMatchObject({
      findings: [],
      skipped: [
        { code: 'out-of-reach', member: 'm1', text: 'the certificate at its peer URL cannot be read from here' },
      ],
      measured: [{ member: 'm1', values: { days_left: 300 } }],
    });
  });

  it("doctor reads a certificate through a tunnel, and does not require it to name the tunnel's address", async () => {
    const served = { host: 'localhost', certificate: await issue(days(-345, 2.5)) };
    const certificate: Facts['certificate'] = async (url) =>
      url === 'localhost:1' ? served : Promise.reject(new Error('refused'));
    expect(await checkCertificates(factsOf([{ ...up(1), endpoint: 'localhost:1' }], { certificate }))).toMatchObject([
      { level: 'fail', text: 'the certificate at localhost:1 expires in 2 days' },
    ]);
  });

  it('doctor reports a certificate that cannot be read as unknown', async () => {
    const states = [up(1), down(2, 'https://10.0.0.2:2379')];
    const error = 'closed during the TLS handshake';
    const certificate = () => Promise.reject(new Error(error));
    expect(await checkCertificates(factsOf(states, { certificate }))).toMatchObject([
      { level: 'unknown', member: 'm2', text: 'not checked: it does not answer' },
      { level: 'unknown', member: 'm1', text: `a certificate cannot be read: ${error}` },
    ]);
  });
});

it("doctor also examines this client's own certificate files", async () => {
  const certificate = await issue(days(-345, 19.5), kubeadm, { commonName: 'kube-etcd-healthcheck-client' });
  const files: FileCertificate[] = [
    { flag: '--cert', path: 'pki/healthcheck-client.crt', certificate },
    { flag: '--cacert', path: 'pki/ca.crt', certificate },
  ];
  expect(await checkCertificates(factsOf([up(1)], { files: async () => files }))).toMatchObject([
    {
      text: 'your client certificate pki/healthcheck-client.crt expires in 19 days',
      fix: 'kubeadm certs renew etcd-healthcheck-client',
    },
    {
      text: 'the CA in pki/ca.crt expires in 19 days',
      fix: 'create a new certificate authority, and reissue all certificates with it',
    },
  ]);
});

it.each([
  ['etcd/server.crt', 'm1.example', 'kubeadm certs renew etcd-server'],
  ['etcd/peer.crt', 'm1.example', 'kubeadm certs renew etcd-peer'],
  ['copy.crt', 'kube-etcd-healthcheck-client', 'kubeadm certs renew etcd-healthcheck-client'],
  ['copy.crt', 'kube-apiserver-etcd-client', 'kubeadm certs renew apiserver-etcd-client'],
  ['backup.crt', 'backup', 'issue a new certificate for the same names'],
])('doctor prints the renewal command for the client certificate %s of %s', async (path, commonName, fix) => {
  const certificate = await issue(days(-364, 1), kubeadm, { commonName });
  const files = async (): Promise<FileCertificate[]> => [{ flag: '--cert', path, certificate }];
  expect(await checkCertificates(factsOf([up(1)], { files }))).toMatchObject([{ fix }]);
});

it.each(['3.3.15', '3.4.13'])(
  'on etcd %s, doctor also prints the certificate renewal command for kubeadm before 1.20',
  async (version) => {
    const certificate = await issue(days(-364, 1));
    const facts = factsOf([up(1, { version })], {
      certificate: async (_, use) => (use === 'peer' ? { host: '10.0.0.1', certificate } : undefined),
      files: async () => [{ flag: '--cert', path: 'peer.crt', certificate }],
    });
    const fix = 'kubeadm certs renew etcd-peer; before kubeadm 1.20: kubeadm alpha certs renew etcd-peer';
    expect(await checkCertificates(facts)).toMatchObject([{ fix: `on its host: ${fix}` }, { fix }]);
  },
);
