/**
 * pki/: creates a CA and the certificates of an etcd cluster. Names, usages and file paths are kubeadm's, so that these
 * certificates also work in a kubeadm cluster. Keys are P-256. Nothing is stored unless the caller writes it to files.
 */
export { type Authority, type CertificatePair, issueAuthority, type Subject, type Validity } from './authority.ts';
export { type EtcdPki, issueEtcdPki } from './etcd-pki.ts';
export { type PkiPaths, readPki, writePki } from './files.ts';
