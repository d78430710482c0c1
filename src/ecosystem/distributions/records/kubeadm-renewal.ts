/** How the certificates of a kubeadm node are renewed. */
import { type Advice, bare, joinAdvice, shell, shellWord, systemCommand, systemScript } from '../../../base/index.ts';
import { addressOf } from '../../../base/etcd/member-urls.ts';
import type { Renewal, RenewalInput } from '../record.ts';

export const KUBELET_CONF = '/etc/kubernetes/kubelet.conf';
/** The kubelet keeps this link pointed at its newest client certificate and key. */
export const ROTATED_KUBELET_CERTIFICATE = '/var/lib/kubelet/pki/kubelet-client-current.pem';

const KUBELET = 'kubelet';

/**
 * Returns kubeadm's name for a certificate, such as `etcd-server`, if kubeadm issued it. The issuer is not enough,
 * because k0s, kubespray and many manual setups also name their authority `etcd-ca`.
 */
function partOf({ certificate, memberPart, kubelet }: RenewalInput): string | undefined {
  const { issuer, subject = '', subjectAltName } = certificate;
  if (kubelet !== undefined && subject.includes('CN=system:node:')) return KUBELET;
  if (issuer !== 'CN=etcd-ca') return undefined;
  const clientPart = /^CN=kube-(etcd-healthcheck-client|apiserver-etcd-client)$/m.exec(subject)?.[1];
  // In kubeadm's member certificates, the subject is only the node's name, which is also a subjectAltName.
  const node = /^CN=(.+)$/.exec(subject)?.[1];
  const isOfNode = subjectAltName?.split(', ').includes(`DNS:${node}`);
  return clientPart ?? (isOfNode ? memberPart : undefined);
}

function renewCommand({ mayBeOldKubeadm, isOldKubeadm }: RenewalInput, part = ''): Advice {
  const command = (...first: string[]) => bare(systemCommand('kubeadm', ...first, 'certs', 'renew', part));
  if (isOldKubeadm) return joinAdvice([command('alpha')]);
  return joinAdvice([command(), ...(mayBeOldKubeadm ? ['; before kubeadm 1.20: ', command('alpha')] : [])]);
}

/** The command changes nothing in a kubelet.conf that already names a file. */
const useRotatedCertificate = () =>
  bare(
    systemCommand(
      'sed',
      '-E',
      '-i.old',
      `s#(client-(certificate|key))-data:.*#\\1: ${ROTATED_KUBELET_CERTIFICATE}#`,
      KUBELET_CONF,
    ),
  );

/** Returns the step that gives the kubelet a lasting certificate, or undefined if it needs no step. */
function kubeletStep({ kubelet, kubernetesVersion, address }: RenewalInput): Advice | undefined {
  if (kubelet === undefined) {
    const condition = `if ${KUBELET_CONF} has client-certificate-data, which kubeadm does not renew`;
    return joinAdvice([
      `${condition}, make it use the certificate that the kubelet rotates: `,
      useRotatedCertificate(),
    ]);
  }
  if (kubelet.need === 'nothing') return undefined;
  if (kubelet.need === 'rotated-file')
    return joinAdvice(['make kubelet.conf use the certificate that the kubelet rotates: ', useRotatedCertificate()]);
  const { host, port } = addressOf(kubelet.server) ?? {};
  const flags = [
    `--node-name=${kubelet.node}`,
    `--control-plane-endpoint=${kubelet.server.replace(/^https:\/\//, '')}`,
    // Without a version, kubeadm would look one up on the internet.
    ...(kubernetesVersion === undefined ? [] : [`--kubernetes-version=${kubernetesVersion}`]),
    // Later releases ignore that endpoint for kubelet.conf. Without an address, all releases need a default route.
    `--apiserver-advertise-address=${address ?? 'ADDRESS'}`,
    ...(host === address && port !== undefined && port !== '6443' ? [`--apiserver-bind-port=${port}`] : []),
  ];
  return joinAdvice([
    'move kubelet.conf away: ',
    bare(systemCommand('mv', '--backup=numbered', KUBELET_CONF, `${KUBELET_CONF}.old`)),
    '; then create it again: ',
    bare(systemCommand('kubeadm', 'init', 'phase', 'kubeconfig', 'kubelet', ...flags)),
  ]);
}

const restartKubelet = (): Advice =>
  joinAdvice(['; then restart the kubelet: ', bare(systemCommand('systemctl', 'restart', 'kubelet'))]);

/**
 * The kubelet replaces a pod whose manifest has changed, whichever runtime it uses. If the manifests were moved away and
 * back instead, a slow kubelet could miss that. etcd needs no restart, because it reads its certificates again.
 */
const restartControlPlane = (): Advice =>
  joinAdvice([
    "; then restart the control plane's static pods by giving them a new label: ",
    bare(
      systemScript(
        'sed -i "/^    renewed:/d; s/^    tier: control-plane/&\\n    renewed: at-$(date +%s)/" /etc/kubernetes/manifests/kube-*.yaml',
      ),
    ),
  ]);

function renewAll(input: RenewalInput): Advice {
  const forKubelet = kubeletStep(input);
  const copy = shell`${systemCommand('install', '--backup=numbered', '-m', '600')} -o "$(id -u)" /etc/kubernetes/admin.conf ~/.kube/config`;
  return joinAdvice([
    renewCommand(input, 'all'),
    ...(forKubelet === undefined ? [] : ['; then ', forKubelet]),
    restartControlPlane(),
    // The kubelet would otherwise wait up to five minutes before it starts a pod that has crashed.
    restartKubelet(),
    '; then if your kubeconfig is a copy of admin.conf, copy it again: ',
    bare(copy),
    '; then do the same on each node whose certificates are as old',
  ]);
}

/**
 * `kubeadm certs renew` would copy the old names and key usages, and `kubeadm init phase` keeps existing files. That phase
 * takes the node's address only from a file. Otherwise it uses the address of the default route, and fails without one.
 */
function reissue(input: RenewalInput): Advice {
  const { missingName, memberPart, address = 'ADDRESS', configVersion = 'VERSION' } = input;
  const names = `etcd.local.${memberPart === 'etcd-peer' ? 'peer' : 'server'}CertSANs`;
  const isNameNeeded = missingName !== undefined && memberPart !== undefined && missingName !== address;
  const own = `\\n---\\napiVersion: kubeadm.k8s.io/${configVersion}\\nkind: InitConfiguration\\nlocalAPIEndpoint: {advertiseAddress: "${address}"}\\n`;
  return joinAdvice([
    'save the ClusterConfiguration of the ConfigMap kube-system/kubeadm-config as FILE',
    isNameNeeded ? `, and add ${missingName} to ${names} in both` : ', if you can read it',
    `. Add the node's address${input.configVersion ? '' : ", with the VERSION of FILE's apiVersion"}: `,
    bare(`printf ${shellWord(own)} >>FILE`),
    '; then move the certificate and its key away, and run: ',
    bare(systemCommand('kubeadm', 'init', 'phase', 'certs', partOf(input) ?? '', '--config=FILE')),
  ]);
}

export const kubeadmRenewal: Renewal = {
  isIssuer: (input) => partOf(input) !== undefined,
  renew: (input) =>
    partOf(input) === KUBELET
      ? joinAdvice([kubeletStep(input) ?? '', restartKubelet()])
      : renewCommand(input, partOf(input)),
  renewAll,
  reissue,
};
