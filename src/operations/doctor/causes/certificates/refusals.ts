/** Certificates that the other side refuses because of their names, uses or authority. */
import type { X509Certificate } from 'node:crypto';
import { askedFlags } from '../../../../base/index.ts';
import { plural } from '../../../../base/text/plural.ts';
import { supports } from '../../../../protocol/wire/releases.ts';
import { NEW_AUTHORITY_FIX, NEW_INTERMEDIATE_FIX, withRenewal } from '../../advice/renewal.ts';
import { failure, when } from '../../cause.ts';
import { certificateFiles } from '../../evidence/certificates/local.ts';
import { isSilent, servedCertificates } from '../../evidence/certificates/remote.ts';
import { partOf } from '../../evidence/certificates/served.ts';
import { answeringStates, type Facts } from '../../evidence/facts.ts';
import { voterConditions } from '../../evidence/member-conditions.ts';
import { memberName } from '../../evidence/subject.ts';
import { fileTitle, issuerText, nameText, refused, servedTitle } from './titles.ts';
import { onHost, phrase } from '../../fix.ts';

const explains = ['certificate-refused', 'member-not-serving'] as const;
const WITH_NAME = 'with this name as subjectAltName';
const WITH_BOTH_USES = 'with the extended key usages serverAuth and clientAuth';
const HOST_SETTINGS = {
  'client-url': '--advertise-client-urls',
  'etcd-servers': "the API server's --etcd-servers",
  'peer-url': 'its peer URL',
};

const namesIn = ({ subjectAltName }: X509Certificate): string => `it is for ${subjectAltName ?? 'no name'}`;

/** etcd 3.3 still accepts a peer certificate that has its host only in the common name. */
async function peerLevel(facts: Facts, certificate: X509Certificate, host: string): Promise<'warn' | 'fail'> {
  const isStrict = (await answeringStates(facts)).map(({ status }) => supports(status.version, 'strictCertificates'));
  const isOld = isStrict.length > 0 && !isStrict.includes(true);
  return isOld && !certificate.subjectAltName && certificate.checkHost(host) ? 'warn' : 'fail';
}

export const certificateWrongHost = failure('certificate-wrong-host', {
  summary: 'A certificate lacks a host at which the member is reached, or the address from which it connects.',
  explains,
  certificates: [
    withRenewal(certificateFiles, 'wrong-host', async ({ role, leaf, host, namedBy }, renew, facts) => ({
      level: namedBy === 'peer-url' ? await peerLevel(facts, leaf, host) : 'fail',
      text: `${fileTitle(role)} is not for ${host}, the host in ${HOST_SETTINGS[namedBy]}; ${namesIn(leaf)}`,
      fix: renew(leaf, role.part, WITH_NAME, host),
      values: { path: role.cert, host },
    })),
    withRenewal(certificateFiles, 'not-for-source', ({ role, leaf, source }, renew) => ({
      text: `${fileTitle(role)} is not for ${source}, the address that this node connects from, so the other members close its connections; ${namesIn(leaf)}`,
      fix: phrase`give the route to the other members a source address that the certificate has; or ${renew(leaf, role.part, 'with this address as subjectAltName', source)}`,
      values: { path: role.cert, host: source },
    })),
    withRenewal(servedCertificates, 'wrong-host', async (shown, renew, facts) => ({
      level: shown.use === 'peer' ? await peerLevel(facts, shown.certificate, shown.host) : 'fail',
      text: `${servedTitle(shown)} is not for ${shown.host}, the host in ${shown.url}; ${namesIn(shown.certificate)}`,
      fix: onHost(renew(shown.certificate, partOf(shown), WITH_NAME, shown.host)),
    })),
  ],
});

export const certificateWrongUse = failure('certificate-wrong-use', {
  summary: 'A certificate or its CA lacks an extended key usage that the other side demands.',
  explains,
  certificates: [
    withRenewal(certificateFiles, 'lacks-use', (fault, renew) => {
      const needed = fault.role.uses.map(({ use }) => use);
      const change = `with the ${plural(needed.length, 'use')} ${needed.join(' and ')}`;
      return refused(fault, `lacks the use ${fault.use}`, renew(fault.leaf, fault.role.part, change));
    }),
    when(certificateFiles, 'issuer-lacks-use', (fault) => {
      const fix = fault.isRoot ? NEW_AUTHORITY_FIX : NEW_INTERMEDIATE_FIX;
      return refused(fault, `is signed by a CA that lacks the extended key usage ${fault.use}`, fix);
    }),
    withRenewal(servedCertificates, 'lacks-server-auth', (shown, renew) => ({
      text: `${servedTitle(shown)} lacks the extended key usage serverAuth, so no new connection to ${shown.url} succeeds`,
      fix: onHost(renew(shown.certificate, partOf(shown), WITH_BOTH_USES), 'on its host: '),
    })),
    withRenewal(servedCertificates, 'lacks-client-auth', (shown, renew) => ({
      level: shown.isCertain || isSilent(shown) ? 'fail' : 'warn',
      text: `its peer certificate lacks the extended key usage clientAuth, so the other members refuse its next connection${shown.isCertain ? '' : ', unless the member has a separate --peer-client-cert-file'}`,
      fix: onHost(renew(shown.certificate, 'etcd-peer', WITH_BOTH_USES), 'on its host: '),
    })),
  ],
});

export const certificateUntrusted = failure('certificate-untrusted', {
  summary: 'A certificate is not signed by a CA that the other side trusts, or its common name is not allowed.',
  explains,
  certificates: [
    withRenewal(certificateFiles, 'untrusted', (fault, renew) => {
      const { role, leaf, caFile, authorities } = fault;
      const fix = phrase`if ${caFile} is the cluster's CA: ${renew(leaf, role.part)}`;
      return refused(
        fault,
        `is not signed by the CA in ${caFile} (its issuer is ${issuerText(leaf, authorities)})`,
        fix,
      );
    }),
    // This is only a warning. The flag may differ between members, and each member may list only the other members.
    when(certificateFiles, 'name-not-allowed', (fault) => {
      const lack = `has the common name ${nameText(fault.name)}, which --peer-cert-allowed-cn does not list`;
      const found = refused(fault, lack, `issue it with the common name ${fault.names[0]}`);
      return { ...found, level: 'warn', text: `${found.text}, if their --peer-cert-allowed-cn has the same value` };
    }),
    when(certificateFiles, 'refused-by-peer', ({ role, url }) => ({
      text: `the member at ${url} refuses ${fileTitle(role)}`,
      fix: "give both members the same --peer-trusted-ca-file, and restart the member whose file has changed; also check that member's clock, --peer-cert-allowed-cn and --peer-crl-file",
      values: { path: role.cert, url },
    })),
    withRenewal(servedCertificates, 'refused-here', (shown, renew) => ({
      text: `${servedTitle(shown)} is not signed by a CA that this client trusts; its issuer is ${issuerText(shown.certificate, shown.authorities)}`,
      fix: onHost(phrase`with the cluster's CA: ${renew(shown.certificate, 'etcd-server')}`, 'on its host, '),
    })),
    withRenewal(servedCertificates, 'foreign', ({ certificate, caFile, authorities, isCertain }, renew) => ({
      level: isCertain ? 'fail' : 'warn',
      text: `its peer certificate is not signed by the CA in ${caFile}, so the member on this node will refuse its next connection; its issuer is ${issuerText(certificate, authorities)}`,
      fix: phrase`if ${caFile} is the cluster's CA, copy it to that member's host, and there do this: ${renew(certificate, 'etcd-peer')}`,
    })),
    // The members may trust several authorities, so this is only a warning while the member works.
    withRenewal(servedCertificates, 'odd-authority', (shown, renew) => {
      const names = [...new Set(shown.others.map(({ subject }) => memberName(subject)))].join(', ');
      return {
        level: isSilent(shown) ? 'fail' : 'warn',
        text: `its peer certificate is signed by a different CA than the certificates of ${names}, so new connections between them fail unless each member trusts both CAs; its issuer is ${issuerText(shown.certificate, shown.authorities)}`,
        fix: onHost(phrase`with the cluster's CA: ${renew(shown.certificate, 'etcd-peer')}`, 'on its host, '),
      };
    }),
  ],
});

export const certificateRefused = failure('certificate-refused', {
  summary: "A member and this client, or a caller or peer in its log, do not accept each other's certificates.",
  explains: ['no-answer'],
  members: when(voterConditions, 'certificate-refused', ({ endpoint, error }) => ({
    text: `does not answer at ${endpoint}: ${error.summary()}`,
    fix: phrase`give ${askedFlags('--cacert=FILE')}, --cert=FILE and --key=FILE from the CA of that member, or renew the certificate that the error names`,
  })),
});
