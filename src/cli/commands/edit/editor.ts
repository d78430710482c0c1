/** Finds and runs the user's editor. */
import { sep } from 'node:path';
import { interruptExitCodes } from '../../errors/exit-codes.ts';
import type { ChildExit, Io } from '../../io/io.ts';

const IS_WINDOWS = sep === '\\';
/** Tried in this order on a terminal. `editor` is the user's choice on Debian. */
const DEFAULT_EDITORS = IS_WINDOWS ? ['notepad'] : ['editor', 'vi', 'nano'];
/** The exit code of a shell that cannot find the command. */
const NOT_FOUND = 127;

/** Returns the editors to try, each as a command line without the file. */
export function editorsOf({ env, stdin, stdout }: Io): readonly string[] {
  const chosen = env['VISUAL']?.trim() || env['EDITOR']?.trim();
  if (chosen) return [chosen];
  return stdin.isTty && stdout.isTty ? DEFAULT_EDITORS : [];
}

/** As in git, the editor is a piece of shell text. The path is passed as an argument, so the shell does not read it. */
function commandOf(editor: string, path: string): string[] {
  if (IS_WINDOWS) return [...Array.from(editor.matchAll(/"([^"]*)"|\S+/g), ([word, quoted]) => quoted ?? word), path];
  // A container may have an editor but no shell.
  if (/^[\w./+-]+( +[\w./+=-]+)*$/.test(editor)) return [...editor.split(/ +/), path];
  // Without the trap, Ctrl-C would end the shell even if the editor survives it.
  return ['sh', '-c', `trap : INT; ${editor} "$@"`, 'sh', path];
}

type Ending =
  | { readonly kind: 'saved' }
  /** Ctrl-C has ended the editor. As in git, a Ctrl-C that the editor survives does not count. */
  | { readonly kind: 'interrupted' }
  /** No editor could be started. */
  | { readonly kind: 'missing' }
  | { readonly kind: 'failed'; readonly cause: string };

/** Runs the first editor that exists, and waits for it. */
export async function runEditor(io: Io, editors: readonly string[], path: string): Promise<Ending> {
  for (const editor of editors) {
    const exit = await io.runChild(commandOf(editor, path), {
      env: {},
      stdin: 'inherit',
      isEditor: true,
      terminate: io.interrupts(),
    });
    if (exit.startError === undefined && exit.code !== NOT_FOUND) return endingOf(exit);
  }
  return { kind: 'missing' };
}

function endingOf({ code, signal }: ChildExit): Ending {
  if (signal === 'interrupt' || code === interruptExitCodes.SIGINT) return { kind: 'interrupted' };
  if (signal !== undefined) return { kind: 'failed', cause: `the editor ended by a signal (${signal})` };
  return code === 0 ? { kind: 'saved' } : { kind: 'failed', cause: `the editor failed with exit code ${code}` };
}
