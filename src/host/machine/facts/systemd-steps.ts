/**
 * The steps at which systemd can fail before it runs a unit's program, with the statuses of systemd.exec(5). They are
 * here and not in systemd's folder, because a log that the user gives has the same messages.
 */
import { type Advice, inline, joinAdvice, systemCommand } from '../../../base/index.ts';
import type { StartProblem } from './records.ts';

const STEPS = [
  {
    status: 200,
    name: 'CHDIR',
    means: 'cannot enter the working directory',
    fix: 'create the directory of WorkingDirectory=, or correct that setting',
  },
  {
    status: 203,
    name: 'EXEC',
    means:
      'cannot execute the program. The file is missing, is not executable, is built for another processor, or is blocked by SELinux or a noexec mount',
    fix: joinAdvice([
      'check the program of ExecStart= with ',
      inline('ls -lZ'),
      ' and `file`, and correct the file or its path',
    ]),
  },
  {
    status: 205,
    name: 'LIMITS',
    means: 'cannot set a resource limit',
    fix: 'lower LimitNOFILE= or the other Limit settings',
  },
  {
    status: 209,
    name: 'STDOUT',
    means: "cannot open the unit's output",
    fix: 'create the folder of the file in StandardOutput=, or correct that setting',
  },
  {
    status: 216,
    name: 'GROUP',
    means: "cannot switch to the unit's group, which probably does not exist",
    fix: 'create the group of Group=, or correct that setting',
  },
  {
    status: 217,
    name: 'USER',
    means: "cannot switch to the unit's user, who probably does not exist",
    fix: 'create the user of User=, or correct that setting',
  },
  {
    status: 226,
    name: 'NAMESPACE',
    means: "cannot set up the unit's sandbox. Often a path that the unit names is missing",
    fix: 'check ReadWritePaths= and the other sandbox settings',
  },
  {
    status: 238,
    name: 'STATE_DIRECTORY',
    means: "cannot set up the unit's state directory",
    fix: 'check that the path of StateDirectory= is a directory on a writable file system',
  },
] as const;

/** @param error systemd's own words, which name the step or the status */
function failedStepOf(error: string): { meaning: string; fix: Advice } | undefined {
  if (/control process exited|start-pre operation timed out/i.test(error))
    return {
      meaning: 'A command that the unit runs before etcd has failed, so etcd was not run',
      fix: 'run the commands of ExecStartPre= by hand, and correct what makes one of them fail',
    };
  const step = STEPS.find(({ status, name }) =>
    new RegExp(String.raw`(?:at step ${name}|status[= ]${status}|${status}/${name})\b`).test(error),
  );
  return step && { meaning: `The status ${step.status}/${step.name} means that systemd ${step.means}`, fix: step.fix };
}

/** Follows the name of a unit's file in an instruction to edit that file. */
export const RELOAD_REMARK = ' (then run systemctl daemon-reload)';

export const runSystemctl = (...words: readonly string[]): Advice =>
  joinAdvice(['run ', inline(systemCommand('systemctl', ...words))]);

/** @param place says where the cause is to be corrected, and begins with a comma */
export function unitStartProblem(error: string, place: Advice = ''): StartProblem {
  const step = failedStepOf(error);
  return {
    text: `etcd could not be started: ${error}${step === undefined ? '' : `. ${step.meaning}`}`,
    steps: [joinAdvice([step?.fix ?? 'correct the cause of this error', place])],
  };
}
