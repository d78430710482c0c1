// oxlint-disable no-restricted-properties -- the only file of the browser that uses the process: Io has no raw input or resizing
import process from 'node:process';
import { createInterface, emitKeypressEvents, type Key } from 'node:readline';
import { PassThrough } from 'node:stream';
import ansi from 'ansi-escapes';
import { createLogUpdate } from 'log-update';
import { type Line, paint } from './line.ts';

const ESC = '\x1b';
/**
 * How long to wait for the rest of an escape sequence, as in Vim's defaults. Node's default of 500 ms would delay each
 * Esc.
 */
const ESCAPE_TIMEOUT_MS = 100;

export interface Size {
  readonly width: number;
  readonly height: number;
}

export interface Terminal {
  readonly size: Size;
  draw(lines: readonly Line[]): void;
  /** Sets the clipboard by OSC 52, which also works through SSH. */
  copy(text: Uint8Array): void;
  /** Restores the screen, the cursor and the input mode. */
  close(): void;
}

export interface TerminalEvents {
  /** @param key a character as it was typed, or a name such as `up`, `return` or `ctrl-c` */
  onKey(key: string): void;
  onResize(): void;
  /** Called when the terminal was closed, or a signal asks the process to exit. */
  onEnd(): void;
}

function keyName(text: string, { name = '', ctrl }: Key): string {
  // Node gives an escape sequence that it does not know this text as its name.
  if (name === 'undefined') return '';
  if (ctrl === true) return `ctrl-${name}`;
  if (name === 'enter') return 'return';
  return /^\P{Cc}$/u.test(text) ? text : name;
}

/**
 * Node reports Esc followed immediately by another key as Alt plus that key. This function turns such a report back
 * into two keystrokes, because the browser has no Alt shortcuts and a slow connection can deliver two keystrokes
 * together.
 */
function keyNames(key: Key): string[] {
  const { sequence = '' } = key;
  let escapes = 0;
  while (sequence[escapes] === ESC) escapes++;
  const rest = sequence.slice(escapes);
  // In a sequence such as Esc `[A` or Esc `OA`, the last Esc belongs to the sequence and is not a separate keystroke.
  if (escapes > 0 && /^[[O]./.test(rest)) escapes--;
  return [...Array.from({ length: escapes }, () => 'escape'), ...(rest === '' ? [] : [keyName(rest, key)])];
}

/**
 * Switches the terminal to full-screen use. The terminal is restored by `close`, or at the latest when the process
 * exits.
 */
export function openTerminal(hasColor: boolean, events: TerminalEvents): Terminal {
  const { stdin, stdout } = process;
  // Serial consoles, and terminals of containers that were not resized yet, report 0.
  stdout.columns ||= 80;
  stdout.rows ||= 24;
  const update = createLogUpdate(stdout, { showCursor: true });
  const clear = (): void => {
    update.done();
    stdout.write(ansi.eraseScreen + ansi.cursorTo(0, 0));
  };
  const onKey = (_text: string | undefined, key: Key): void => {
    for (const name of keyNames(key)) {
      if (name === 'ctrl-l') clear();
      events.onKey(name);
    }
  };
  const onResize = (): void => {
    clear();
    events.onResize();
  };
  const onEnd = (): void => events.onEnd();
  const enter = (): void => {
    stdout.write(ansi.enterAlternativeScreen + ansi.cursorHide);
    // The shell resets the mode of a stopped process, and Node sets a mode only if it differs from the last that it set.
    stdin.setRawMode(false).setRawMode(true);
  };
  const leave = (): void => {
    stdout.write(ansi.cursorShow + ansi.exitAlternativeScreen);
    stdin.setRawMode(false);
  };
  const onStop = (): void => {
    leave();
    process.kill(process.pid, 'SIGSTOP');
  };
  const onContinue = (): void => {
    enter();
    onResize();
  };
  const close = (): void => {
    process.off('exit', close).off('SIGHUP', onEnd).off('SIGQUIT', onEnd);
    process.off('SIGTSTP', onStop).off('SIGCONT', onContinue);
    stdout.off('resize', onResize);
    leave();
    stdin.off('keypress', onKey).pause();
  };
  process.on('exit', close).on('SIGHUP', onEnd).on('SIGQUIT', onEnd);
  process.on('SIGTSTP', onStop).on('SIGCONT', onContinue);
  stdout.on('resize', onResize).on('error', onEnd);
  // The timeout can only be set through a readline interface, so this creates a dummy interface that reads nothing.
  emitKeypressEvents(stdin, createInterface({ input: new PassThrough(), escapeCodeTimeout: ESCAPE_TIMEOUT_MS }));
  stdin.on('end', onEnd).on('error', onEnd);
  enter();
  stdin.on('keypress', onKey).resume();
  clear();
  return {
    // The last row and column are not used, because log-update keeps the cursor in the last row and erases the last
    // column.
    get size() {
      return { width: Math.max(2, stdout.columns - 1), height: Math.max(1, stdout.rows - 1) };
    },
    draw(lines) {
      const { width, height } = this.size;
      update(
        Array.from({ length: height }, (_, row) => `${paint(lines[row] ?? [], width, hasColor) || ' '}\n`).join(''),
      );
    },
    copy: (text) => void stdout.write(`${ESC}]52;c;${Buffer.from(text).toString('base64')}\x07`),
    close,
  };
}
