import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { decodeSavedText } from '../../../base/index.ts';
import { DASHES } from '../../flags/typographic-dash.ts';
import { type Connection, secretFlags } from '../contexts/connection.ts';
import { isKubectl, type KubectlExec, kubectlExecOf } from './kubectl-exec.ts';
import { readCall } from './pasted-call.ts';
import { otherWrapper } from './wrappers.ts';
import {
  type Call,
  type Environment,
  findCalls,
  MAX_TEXT_LENGTH,
  refusal,
  remoteWrapper,
  withUnknownAs,
} from '../../../ecosystem/shell/index.ts';

/** The connection settings found in a pasted shell text. */
export interface PastedText {
  /** The connection settings. They can be empty only if the text runs etcdctl through `kubectl exec`. */
  readonly connection: Connection;
  /** Global flags and variables that a context cannot hold. */
  readonly left: readonly string[];
  /** The program that runs etcdctl elsewhere, such as `ssh`. */
  readonly wrapper?: string;
  readonly kubectlExec?: KubectlExec;
  /** A program outside the grammar that runs before or around etcdctl, and may lead it to another etcd. */
  readonly otherProgram?: string;
}

/**
 * Extracts the connection from a text that runs etcdctl: an alias, a function, `export` lines or a command line, also
 * within `kubectl exec` or `sh -c`. The text is never executed.
 * @param env supplies the variables that the text uses but does not set
 * @throws {OperationError} unless the text has exactly one connection and all its settings can be determined
 */
export function readPastedText(bytes: Buffer, env: Environment): PastedText {
  if (bytes.length > MAX_TEXT_LENGTH)
    throw refusal('the text is larger than 64 KiB', 'paste only the lines about etcdctl');
  const original = decodeSavedText(bytes);
  if (/[\0\ue000-\ue002]/.test(original)) throw refusal('the input is not text');
  const text = withoutTypography(original);
  const script = withoutCopyArtifacts(text);
  if (script.trimEnd().endsWith('\\')) throw refusal('the last line ends with a backslash: was the text cut off?');
  const found = findCalls(script, env)
    .map(describe)
    .filter(({ connection, kubectlExec }) => Object.keys(connection).length > 0 || kubectlExec !== undefined);
  const [first] = found;
  if (first === undefined) {
    const isComment = /^[ \t]*#.*etcdctl/im.test(text);
    const hint = isComment
      ? 'a line that starts with # is a comment; if the # is a shell prompt, remove it'
      : undefined;
    throw refusal('the pasted text contains no etcdctl connection settings', hint);
  }
  if (found.some((other) => !isDeepStrictEqual(targetOf(other), targetOf(first)))) {
    throw refusal(`the text has ${found.length} connections: paste the lines of only one connection`);
  }
  if (text !== original && secretFlags.some((flag) => !original.includes(first.connection[flag] ?? ''))) {
    throw refusal('the text has typographic quotes, dashes or spaces, which may be part of the password');
  }
  return found.find(({ otherProgram }) => otherProgram !== undefined) ?? first;
}

const targetOf = ({ connection, kubectlExec }: PastedText): unknown[] => [connection, kubectlExec];

function describe(call: Call): PastedText {
  const { scope, earlier } = call;
  const words = scope.wrappers.flat();
  const unplain = otherWrapper(words);
  const wrapper = remoteWrapper(scope) ?? unplain ?? words.map((word) => basename(word)).find(isKubectl);
  const kubectlExec = kubectlExecOf(scope, wrapper);
  const otherProgram = unplain ?? earlier[0];
  return {
    ...readCall(call),
    ...(wrapper && { wrapper: withUnknownAs('…', wrapper) }),
    ...(kubectlExec && { kubectlExec }),
    ...(otherProgram !== undefined && { otherProgram: withUnknownAs('…', otherProgram) }),
  };
}

/** Turns the typographic quotes, dashes and spaces of word processors and web pages back into ASCII. */
const withoutTypography = (text: string): string =>
  text
    .replaceAll(/[\u201c-\u201f]/g, '"')
    .replaceAll(/[\u2018-\u201b]/g, "'")
    .replaceAll(new RegExp(String.raw`(?<=^|[\s"'])[${DASHES}]{1,2}(?=[a-z])`, 'g'), '--')
    .replaceAll(/\p{Zs}/gu, ' ')
    .replaceAll(/\p{Cf}/gu, '');

/**
 * Removes what copying adds to a command: carriage returns, spaces after a trailing backslash, Markdown fences, and
 * shell prompts other than a bare `#`.
 */
const withoutCopyArtifacts = (text: string): string =>
  text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/\\[ \t]*\n(> )?/g, '\\\n')
    .replaceAll(/^```\w*$/gm, '')
    .replaceAll(/^[ \t]*([$%>]|(\[[\w.-]+@[^\]\n]*\]|[\w.-]+@\S*) ?[$#%]) /gm, '');
