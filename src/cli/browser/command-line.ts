import { etcdctl, etcdutl, utf8Decode } from '../../base/index.ts';
import type { Source } from './source.ts';

/** The commands that print what a screen shows, for a cluster and for a file. */
export function commandsOn({ file, delimiter: bytes }: Source, key: Uint8Array) {
  const text = utf8Decode(bytes);
  const delimiter = text === '/' ? undefined : text;
  if (file === undefined) {
    return {
      ls: etcdctl`ls ${{ delimiter }} ${key}`,
      du: etcdctl`du ${{ delimiter }} ${key}`,
      all: etcdctl`ls -r ${key}`,
      get: etcdctl`get --decode ${key}`,
      history: etcdctl`history --diff ${key}`,
    };
  }
  return {
    ls: etcdutl`snapshot ls ${file} ${{ delimiter }} ${key}`,
    du: etcdutl`snapshot du ${file} ${{ delimiter }} ${key}`,
    all: etcdutl`snapshot ls ${file} -r ${key}`,
    get: etcdutl`snapshot get ${file} --decode ${key}`,
    history: etcdutl`snapshot history ${file} --diff ${key}`,
  };
}
