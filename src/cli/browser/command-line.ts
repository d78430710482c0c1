import { etcdctl, etcdutl, utf8Decode } from '../../base/index.ts';
import type { Host } from './view.ts';

/** Builds the command lines that print the same data as a screen of the browser, for either a cluster or a file. */
export function commandsOn({ source, encryptionConfig }: Host, key: Uint8Array) {
  const { file, past, delimiter: bytes } = source;
  const text = utf8Decode(bytes);
  const delimiter = text === '/' ? undefined : text;
  const rev = past?.revision;
  if (file === undefined) {
    return {
      ls: etcdctl`ls ${{ delimiter, rev }} ${key}`,
      du: etcdctl`du ${{ delimiter, rev }} ${key}`,
      all: etcdctl`ls -r ${{ rev }} ${key}`,
      get: etcdctl`get --decode ${{ rev, encryptionConfig }} ${key}`,
      history: etcdctl`history --diff ${{ encryptionConfig }} ${key}`,
      prefixHistory: (limit: number) => etcdctl`history --prefix --keys-only ${{ limit }} ${key}`,
    };
  }
  return {
    ls: etcdutl`snapshot ls ${file} ${{ delimiter, rev }} ${key}`,
    du: etcdutl`snapshot du ${file} ${{ delimiter, rev }} ${key}`,
    all: etcdutl`snapshot ls ${file} -r ${{ rev }} ${key}`,
    get: etcdutl`snapshot get ${file} --decode ${{ rev, encryptionConfig }} ${key}`,
    history: etcdutl`snapshot history ${file} --diff ${{ encryptionConfig }} ${key}`,
    prefixHistory: (limit: number) => etcdutl`snapshot history ${file} --prefix --keys-only ${{ limit }} ${key}`,
  };
}
