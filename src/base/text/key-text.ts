/**
 * CI systems keep a secret in a variable, so people give the text of a private key where its path is expected. Errors,
 * logs and suggested commands all repeat paths. The text is therefore replaced as soon as it is read.
 */

/** No file has this name, so the command fails as it does for any missing file. */
export const HIDDEN_CONTENT = '<hidden; a path is expected, not the content of the file>';

/** PEM, a kubeconfig with a key, PEM in base64 as a Kubernetes Secret has it, and the body of a PEM block alone. */
const CONTENT = /-----BEGIN|PRIVATE KEY-----|client-key-data|LS0tLS1CRUdJTi|^\s*M[C-I][A-Za-z\d+/=\s]{60,}$/;
/** A secret key of age. In base64, such a key or the file of `age-keygen`, which begins with "# created". */
const AGE_KEY = /AGE-SECRET-KEY-|^\s*(QUdFLVNFQ1JFVC1LRVkt|IyBjcmVhdGVk)/;

export const withoutKeyText = (path: string): string =>
  CONTENT.test(path) || AGE_KEY.test(path) ? HIDDEN_CONTENT : path;
