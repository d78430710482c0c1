import { expect, it } from 'vitest';
import { UnitRuns } from '../../../../src/host/etcd-log/unit-runs.ts';

const MESSAGES: Record<string, string> = {
  starting: 'Starting etcd.service - etcd...',
  started: 'Started etcd.service - etcd.',
  cannotRun: 'etcd.service: Failed at step EXEC spawning /usr/bin/etcd: No such file or directory',
  exit: 'etcd.service: Main process exited, code=exited, status=1/FAILURE',
  stopping: 'Stopping etcd.service - etcd...',
  success: 'etcd.service: Deactivated successfully.',
  requestedKill: 'etcd.service: Sent signal SIGKILL to main process 5 (etcd) on client request.',
  startTimeout: 'etcd.service: start operation timed out. Terminating.',
  controlExit: 'etcd.service: Control process exited, code=exited, status=1/FAILURE',
  setupExit: 'etcd.service: Main process exited, code=exited, status=200/CHDIR',
  highExit: 'etcd.service: Main process exited, code=exited, status=255/EXCEPTION',
  killed: 'etcd.service: Main process exited, code=killed, status=9/KILL',
  killedInStatus: 'Process: 5 ExecStart=/usr/bin/etcd (code=killed, signal=KILL)',
  crashed: 'etcd.service: Main process exited, code=dumped, status=11/SEGV',
  memoryKill: 'etcd.service: A process of this unit has been killed by the OOM killer.',
  memoryResult: "etcd.service: Failed with result 'oom-kill'.",
  over: "etcd.service: Failed with result 'exit-code'.",
};

/** Takes the names of messages, and `+N` for a pause of N milliseconds. `text` has the names with a `|` between runs. */
function play(script: string) {
  const runs = new UnitRuns<{ timeMs: number }>();
  let timeMs = 0;
  const words = script.split(' ').flatMap((word) => {
    if (word.startsWith('+')) {
      timeMs += Number(word);
      return [word];
    }
    const before = runs.last;
    runs.add(MESSAGES[word]!, { timeMs });
    return before === undefined || before === runs.last ? [word] : ['|', word];
  });
  return { text: words.join(' '), last: runs.last };
}

it.each([
  ['each start begins a run', 'starting started exit over | starting started'],
  ['a start begins a run even if the end of the previous run is missing', 'starting | starting started | started'],
  ['a unit of the type simple begins a run with "Started"', 'exit over | started'],
  ['a failure of the child that comes just before "Starting" is part of that start', 'cannotRun +49 starting exit'],
  ['a failure of the child that comes just before "Started" is part of that start', 'cannotRun +49 started exit'],
  ['an earlier failure of the child is not part of the next "Starting"', 'cannotRun +50 | starting'],
  ['an earlier failure of the child is not part of the next "Started"', 'cannotRun +50 | started'],
  ['a failure whose result is recorded is not part of the next start', 'cannotRun over | starting'],
  ['a failure that follows a start is not part of the next start', 'starting cannotRun | starting'],
  ['several messages about one failure of the child are one run', 'started cannotRun cannotRun exit over'],
  ['a failure to read the files of the unit begins a run after a result', 'cannotRun over | cannotRun over'],
  ['a failure to read the files of the unit begins a run after an exit', 'started exit | cannotRun'],
  ['in a log that was filtered for errors, each exit is a run', 'exit over | exit over'],
])('%s', (_, expected) => {
  expect(play(expected.replaceAll('| ', '')).text).toBe(expected);
});

it.each([
  ['started exit over', { kind: 'exited', status: 1 }],
  ['started highExit', { kind: 'exited', status: 255 }],
  ['started success', { kind: 'exited', status: 0 }],
  ['started crashed', { kind: 'exited', status: 139 }],
  ['started killed', { kind: 'killed' }],
  ['started killedInStatus', { kind: 'killed' }],
  ['started requestedKill killed', { kind: 'killed', isRequested: true }],
  ['started stopping killed', { kind: 'planned' }],
  ['started stopping killed memoryResult', { kind: 'planned' }],
  ['started killed memoryResult', { kind: 'out-of-memory' }],
  ['started memoryKill +5000 killed', { kind: 'out-of-memory' }],
  ['started memoryKill +5001 killed', { kind: 'killed' }],
  ['starting startTimeout killed', { kind: 'start-timeout' }],
  ['starting setupExit', { kind: 'never-started', error: MESSAGES.setupExit }],
  ['starting controlExit', { kind: 'never-started', error: MESSAGES.controlExit }],
  ['starting started controlExit', undefined],
  ['started cannotRun', { kind: 'never-started', error: MESSAGES.cannotRun }],
])('the end of a run with the messages "%s" is %j', (script, end) => {
  expect(play(script).last?.end).toEqual(end);
});
