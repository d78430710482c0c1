/** The grammar of the words before etcdctl. Any other program may run etcdctl on another machine or in another network. */
import { basename } from 'node:path';
import { entersPod, isKubectl, readKubectlLine } from './kubectl-exec.ts';

const PLAIN_WRAPPER = /^(sudo|env|command|exec|sh|bash)$/;

/**
 * Returns the first word that is not a part of `sudo`, `env`, `sh -c` or a single `kubectl exec`.
 * @param words the words before etcdctl, of all nested command lines
 */
export function otherWrapper(words: readonly string[], isInPod = false): string | undefined {
  const at = words.findIndex((word, index) => {
    const isUserName = /^-[a-z]*u$/i.test(words[index - 1] ?? '') && words.slice(0, index).includes('sudo');
    return !/^(-|\w+=)/.test(word) && !PLAIN_WRAPPER.test(basename(word)) && !isUserName;
  });
  if (at < 0) return undefined;
  const program = basename(words[at] ?? '');
  if (isInPod || !isKubectl(program)) return program;
  const line = readKubectlLine(words.slice(at + 1));
  return entersPod(line) ? otherWrapper(line.command, true) : program;
}
