import { scanWord, trimSpace } from '../../../base/go/space.ts';
import {
  etcdctl,
  explained,
  hint,
  inputLimits,
  messageOf,
  warning,
  withoutByteOrderMark,
} from '../../../base/index.ts';
import { badArgs } from '../../errors/errors.ts';
import type { Run } from '../../io/run.ts';
import { askPassword } from '../../io/password.ts';

/** Returns a new password. Only the first call reads stdin. */
export type NewPassword = (run: Run) => Promise<string>;

export function passwordFromStdin(name: string, isInteractive: boolean): NewPassword {
  let password: Promise<string> | undefined;
  return (run) => (password ??= isInteractive ? askNewPassword(run, name) : readPasswordWord(run, name));
}

/**
 * Prompts for a new password twice, without echo.
 * @throws {CliError} exit code 128 if it is empty or the two entries differ
 */
async function askNewPassword(run: Run, name: string): Promise<string> {
  const first = await ask(run, `Password of ${name}: `);
  if (first === '') throw badArgs('empty password');
  const second = await ask(run, `Type password of ${name} again for confirmation: `);
  if (first !== second) throw badArgs('given passwords are different');
  return first;
}

async function ask(run: Run, prompt: string): Promise<string> {
  try {
    return trimSpace(await askPassword(run, prompt));
  } catch (error) {
    throw badArgs(`failed to ask password: ${messageOf(error)}.`);
  }
}

/**
 * Reads the first word of the first line on stdin, for `--interactive=false`.
 * @throws {CliError} exit code 128 if stdin has no line, as behind `docker exec` without `-i`
 */
async function readPasswordWord(run: Run, name: string): Promise<string> {
  const input = await run.io.stdin.readLine(inputLimits.password);
  if (input === '') {
    throw badArgs('stdin is empty, so the user would get an empty password, with which anybody may log in', [
      hint`docker exec and kubectl exec pass stdin only with -i`,
      hint`for a user with only a certificate, give --no-password to user add`,
    ]);
  }
  const line = withoutByteOrderMark(input).replace(/\r?\n?$/, '');
  const word = scanWord(line);
  if (word === '') run.reporter.report(warning`the password read from stdin is empty`);
  else if (word !== line) {
    run.reporter.report(
      explained(warning`the password read from stdin has a space, and only its first word is stored`, [
        hint`to set the whole password, type it at the prompts, or send its line twice, to: ${etcdctl`user passwd ${name}`}`,
      ]),
    );
  }
  return word;
}
