/** Warnings in words about flags, variables and files. */
import type { DeliberateDifference } from './difference.ts';

export const environment: readonly DeliberateDifference[] = [
  {
    id: 'flag-over-variable',
    row: 'a flag and its variable both set',
    reason: 'the flag wins over its variable; Go dies, even when both are equal',
    cases: [
      'ETCDCTL_ENDPOINTS=$EP etcdctl --endpoints=$EP get foo',
      'ETCDCTL_WRITE_OUT=json etcdctl -w simple get foo',
    ],
    aspects: ['exitCode', 'stdout'],
    ours: { exitCode: 0, stdout: 'foo\nbar\n', messages: /^$/ },
  },
  {
    id: 'warnings-on-terminals',
    row: 'a warning in a run that succeeds',
    reason: 'cron sends mail about each line on stderr; a terminal, or a run that fails, shows the warnings',
    cases: [
      'ETCDCTL_BOGUS=1 etcdctl get foo',
      'ETCDCTL_PREFIX=true etcdctl get foo',
      'ETCDCTL_WATCH_KEY=x etcdctl get foo',
      'ETCDCTL_CLUSTER=true etcdctl member list',
    ],
    aspects: ['messages'],
    ours: { exitCode: 0, messages: /^$/ },
  },
  {
    id: 'empty-variable',
    row: 'an empty variable (`ETCDCTL_CERT=`)',
    reason: 'an empty variable is unset; Go ignores it too, but calls a variable it knows unrecognized',
    cases: ['an empty variable is unset', 'ETCDCTL_CERT= etcdctl get foo'],
    aspects: ['messages'],
    ours: { messages: /^(?!unrecognized)/ },
  },
  {
    id: 'empty-authority',
    row: 'a CA file without a certificate in it',
    reason: 'a CA file without certificates leads to TLS errors later; ours says so at once',
    cases: ['etcdctl --endpoints=$URL --cacert=empty.crt --command-timeout=1s get x'],
    aspects: ['messages'],
    ours: { exitCode: 1, messages: /^Warning: empty\.crt \(--cacert\) holds no certificate/ },
  },
  {
    id: 'cut-password',
    row: '`user add --interactive=false` with a space in the password',
    reason: 'only the first word is stored, as in Go, but not in silence',
    cases: [
      'user add --interactive=false makes a password that works',
      'two commands take one line each from stdin, and a password ends at a space of Go',
    ],
    aspects: ['messages'],
    ours: { exitCode: 0, messages: /^Warning: .*password/ },
  },
  {
    id: 'invalid-switch',
    row: 'an empty variable (`ETCDCTL_CERT=`)',
    reason: 'an invalid boolean counts as false, as in Go, but a command that fails says so',
    cases: ['ETCDCTL_INSECURE_TRANSPORT=no etcdctl --command-timeout=500ms get foo'],
    aspects: ['messages'],
    ours: { exitCode: 1, messages: /^Warning: ETCDCTL_INSECURE_TRANSPORT counts as false/ },
  },
  {
    id: 'invalid-api',
    row: '`ETCDCTL_API=3`',
    reason:
      "Go warns about every value, so the comparison removes Go's warning. Ours warns only about an invalid value",
    cases: ['ETCDCTL_API=4 etcdctl get foo'],
    aspects: ['messages'],
    ours: { exitCode: 0, messages: /^Warning: ETCDCTL_API=4 is ignored/ },
  },
  {
    id: 'debug-hides-secrets',
    row: '`--debug`',
    reason: '--debug prints no password',
    cases: ['etcdctl --debug --user alice:alicepw get app/x'],
    aspects: ['messages'],
    ours: { exitCode: 0, messages: /^ETCDCTL_USER=\*\*\*$/m },
  },
];
