/** Checks the shell examples of a page and returns the problems. */
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { type Block, blocksOf, type Step } from './blocks.ts';
import { outsideSandbox, unknownCommands } from './command-lines.ts';
import { type Outcome, runSession } from './session.ts';
import { isShown } from './shown-output.ts';

/** A `#` within quotes or in a here-document is text. */
const hasComment = (command: string): boolean => /(^|\s)#/.test(command.replaceAll(/'[^']*'|"[^"]*"|<<[^]*/g, "''"));

async function problemsBeforeRun({ line, steps, notRun }: Block): Promise<string[]> {
  const commandsOf = (among: readonly Step[]): string[] => among.map(({ command }) => command);
  const commented = commandsOf(steps).filter(hasComment);
  const [running, others] = notRun === undefined ? [steps, []] : [[], steps];
  const outside = commandsOf(running).flatMap(outsideSandbox);
  const problems = [
    ...commented.map((command) => `an interactive zsh takes a comment for arguments: ${command}`),
    ...outside.map((word) => `${word} is outside the sandbox: mark the block "not run"`),
    ...(await Promise.all(commandsOf(others).map(unknownCommands))).flat(),
  ];
  return problems.map((problem) => `line ${line}: ${problem}`);
}

/** With this ending, the exit code is a part of the output. */
const SHOWS_EXIT_CODE = '|| echo "exit code $?"';

function problemsOf({ command, shown, printed, exitCode }: Outcome): string[] {
  const hasItsCode = command.includes(SHOWS_EXIT_CODE) || (exitCode !== 0) === /^Error:/m.test(shown ?? '');
  if (hasItsCode && (shown === undefined || isShown(printed, shown))) return [];
  return [
    `$ ${command}\n${printed}(exit code ${exitCode})${shown === undefined ? '' : `, but the page has:\n${shown}`}`,
  ];
}

function sessionsOf(blocks: readonly Block[]): { readonly flags: string; readonly steps: Step[] }[] {
  const sessions = [{ flags: '', steps: [] as Step[] }];
  for (const { sandbox, steps, notRun } of blocks) {
    if (sandbox !== undefined) sessions.push({ flags: sandbox, steps: [] });
    sessions.at(-1)?.steps.push(...(notRun === undefined ? steps : []));
  }
  return sessions.filter(({ steps }) => steps.length > 0);
}

/** Finds the places in code blocks and code spans at which the semicolon of an alias would cut the line. */
const cutByAlias = (page: string): string[] =>
  (page.match(/^```(?:sh|console)\n[^]*?^```|`[^`\n]+`/gm) ?? [])
    .flatMap(
      (code) => code.match(/(?:&&|\||^(?:\$ |`)?[A-Z_]+=\S+(?: [A-Z_]+=\S+)*(?= ))[\s\\]+etcdctl [a-z-].*/gm) ?? [],
    )
    .map((place) => `an alias with a semicolon cuts this line, so put braces around etcdctl: ${place}`);

export async function checkPage(page: string): Promise<string[]> {
  const blocks = blocksOf(page);
  const problems = [...cutByAlias(page), ...(await Promise.all(blocks.map(problemsBeforeRun))).flat()];
  if (problems.length > 0) return problems;
  const directory = temporaryFolder('page-');
  for (const { flags, steps } of sessionsOf(blocks))
    problems.push(...(await runSession(directory, flags, steps)).flatMap(problemsOf));
  return problems;
}
