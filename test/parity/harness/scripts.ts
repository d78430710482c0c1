/** Small helper scripts that are on the PATH of the cases. */

/** Prints the revision of the store. */
const REVISION = `#!/bin/sh
etcdctl get revision -w json | sed 's/.*"revision":\\([0-9]*\\).*/\\1/'
`;

/** A fake kubectl that runs the command after `--` locally. */
const KUBECTL = `#!/bin/sh
while [ "$1" != -- ]; do shift; done
shift
exec "$@"
`;

/** Runs a command in the background until the case ends, detached from the case's file descriptors and terminal. */
const HOLD = `#!/bin/sh
setsid "$@" </dev/null >/dev/null 2>&1 3>&- 4>&- 5<&- &
echo $! >>.pids
`;

/**
 * Starts the added member whose name is $1. Its socket and data are in the same folder as those of the other members.
 */
const LEARNER = `#!/bin/sh
cd "$CLUSTER" && exec "$ETCD" --name "$1" --data-dir "$(mktemp -d -p .)" --initial-cluster-state existing \\
  --listen-peer-urls "unix://$1:1" --initial-advertise-peer-urls "unix://$1:1" \\
  --initial-cluster "m1=unix://m1:1,$1=unix://$1:1" --listen-client-urls unix://client-$1:1 --advertise-client-urls http://127.0.0.1:1 \\
  --log-level error >"$1.log" 2>&1
`;

/**
 * Waits until a learner has applied every entry that the leader has applied. The member list shows a learner as started
 * before that learner has written any entry to its disk.
 */
const AWAIT_CAUGHT_UP = `#!/usr/bin/env node
const { get } = require('node:http');
const { text } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');

async function appliedIndex(address) {
  const request = { ...address, path: '/metrics' };
  const response = await new Promise((resolve, reject) => get(request, resolve).on('error', reject));
  return Number(/^etcd_server_proposals_applied_total (.+)$/m.exec(await text(response))[1]);
}

(async () => {
  const [learnerSocket, leaderPort] = process.argv.slice(2);
  const wanted = await appliedIndex({ host: '127.0.0.1', port: leaderPort });
  while ((await appliedIndex({ socketPath: learnerSocket }).catch(() => 0)) < wanted) await sleep(50);
})();
`;

/**
 * Waits for the start of a second in which a member with these sorted peer URLs gets a typical id (see ids.ts). The id
 * is the start of a SHA-1 of the URLs and the time.
 */
const AWAIT_TYPICAL_ID = `#!/bin/sh
until [ "$(date +%1N)" -lt 4 ] && printf %s "$@" "$(date +%s)" | sha1sum | grep -q '^[1-7]'; do sleep 0.1; done
`;

/** Waits until the case's terminal has stopped echoing. Go's etcdctl turns echo off only after its prompt. */
const AWAIT_NO_ECHO = `#!/bin/sh
while stty -a -F "$(cat .tty)" | grep -q ' echo '; do sleep 0.02; done
`;

/** The scripts on the PATH of the tested line. */
export const LINE_SCRIPTS = { kubectl: KUBECTL, sudo: '#!/bin/sh\nexec env "$@"\n' };

/** The scripts on the PATH of a case's `setup`, `steps` and `after`. */
export const SETUP_SCRIPTS = {
  revision: REVISION,
  hold: HOLD,
  learner: LEARNER,
  'await-caught-up': AWAIT_CAUGHT_UP,
  'await-typical-id': AWAIT_TYPICAL_ID,
  'await-no-echo': AWAIT_NO_ECHO,
};
