import { expect, it } from 'vitest';
import { UnitRuns } from '../../../../src/host/etcd-log/unit-runs.ts';

const MESSAGES: Record<string, string> = {
  starting: 'Starting etcd.service - etcd...',
  started: 'Started etcd.service - etcd.',
  cannotRun: 'etcd.service: Failed at step EXEC spawning /usr/bin/etcd: No such file or directory',
  exit: 'etcd.service: Main process exited, code=exited, status=1/FAILURE',
  over: "etcd.service: Failed with result 'exit-code'.",
};

/** Takes the names of messages, and `+N` for a pause of N milliseconds. Returns the names with a `|` between runs. */
function split(script: string): string {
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
  return words.join(' ');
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
  expect(split(expected.replaceAll('| ', ''))).toBe(expected);
});
