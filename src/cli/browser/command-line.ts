import { etcdctl, etcdutl, utf8Decode } from '../../base/index.ts';
import type { Source } from './source.ts';

/** The commands that print what a screen shows, for a cluster and for a file. */
export function commandsOn({ file, past, delimiter: bytes }: Source, key: Uint8Array) {
  const text = utf8Decode(bytes);
  const delimiter = text === '/' ? undefined : text;
  const rev = past?.revision;
  if (file === undefined) {
    return {
      ls: etcdctl`ls ${{ delimiter, rev }} ${key}`,
      du: etcdctl`du ${{ delimiter, rev }} ${key}`,
      all: etcdctl`ls -r ${{ rev }} ${key}`,
      get: etcdctl`get --decode ${{ rev }} ${key}`,
      history: etcdctl`history --diff ${key}`,
    };
  }
  return {
    ls: etcdutl`snapshot ls ${file} ${{ delimiter, rev }} ${key}`,
    du: etcdutl`snapshot du ${file} ${{ delimiter, rev }} ${key}`,
    all: etcdutl`snapshot ls ${file} -r ${{ rev }} ${key}`,
    get: etcdutl`snapshot get ${file} --decode ${{ rev }} ${key}`,
    history: etcdutl`snapshot history ${file} --diff ${key}`,
  };
}
