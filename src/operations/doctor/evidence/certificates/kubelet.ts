/** The kubelet's client certificate. A kubelet does not start with an expired certificate, and then nothing starts etcd. */
import type { X509Certificate } from 'node:crypto';
import { attempt } from '../../../../base/index.ts';
import { certificatesOf } from '../../../../client/tls/certificate-contents.ts';
import { KUBELET_CONF, ROTATED_KUBELET_CERTIFICATE } from '../../../../ecosystem/distributions/index.ts';
import { derived } from '../facts.ts';
import { localSubject } from '../node/identity.ts';

const leafOf = (pem: Uint8Array | undefined): X509Certificate | undefined =>
  pem && attempt(() => certificatesOf(pem)[0]);

/** Undefined without `--local`, and if the certificate cannot be read. */
export const kubeletCertificate = derived(async (facts) => {
  const { node, now } = facts;
  const found = node?.kubeletCertificate?.();
  const certificate = leafOf(found?.pem);
  if (node === undefined || found === undefined || certificate === undefined) return undefined;
  const { path, server, changedMs, startMs } = found;
  const rotated = leafOf(found.rotatedPem);
  const endMs = certificate.validToDate.getTime();
  // A kubelet that has started with the expired certificate is about to exit. If not even etcd's process is visible,
  // nothing is known about the kubelet's process.
  const hasStopped =
    startMs === undefined ? node.isStopped || node.process !== undefined : startMs > Math.max(endMs, changedMs);
  return {
    subject: localSubject(facts, node),
    certificate,
    path,
    server,
    hasStopped,
    isEmbedded: path === KUBELET_CONF,
    isRotated: path === ROTATED_KUBELET_CERTIFICATE,
    /** Whether the kubelet has obtained a certificate that outlasts this certificate. */
    hasSuccessor: rotated !== undefined && rotated.validToDate.getTime() > Math.max(endMs, now.getTime()),
  };
});

export type KubeletOrigin = NonNullable<Awaited<ReturnType<typeof kubeletCertificate>>>;
