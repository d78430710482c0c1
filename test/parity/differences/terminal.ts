/** What is drawn for people. */
import type { DeliberateDifference } from './difference.ts';

const CHECKS = ['check perf with its flags', 'check datascale with its flags', 'runbook: check perf'];

export const progress: readonly DeliberateDifference[] = [
  {
    id: 'progress-on-terminals',
    row: 'progress bars',
    reason: 'a progress bar is drawn on a terminal alone; in a file or a pipe it is noise',
    cases: CHECKS,
    aspects: ['stdout'],
    peers: ['3.4', '3.5'],
    ours: {
      stdout: /^(?!.*\d+ \/ \d+)(?:Start data scale .*\n)?(?:Compact[^]*Defragmented "<m1>"\n)?.*(?:verdict|PASS|FAIL)/,
    },
  },
  {
    id: 'progress-on-terminals-3.7',
    row: 'progress bars',
    reason: 'as progress-on-terminals; 3.6 and 3.7 draw on stderr',
    cases: CHECKS,
    aspects: ['messages'],
    peers: ['3.6', '3.7'],
    ours: { messages: /^$/ },
  },
];
