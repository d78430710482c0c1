/**
 * tour/: the program of `npm start`. Shows the everyday commands, an undo and a diagnosis, on an embedded cluster of
 * three members with TLS. Each command runs the built command line in a child process, as users do.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { codeOf, messageOf } from '../../src/base/index.ts';
import { startTourCluster } from './cluster.ts';
import { caption, runStep, suggest } from './run-step.ts';
import { contextStep, everydaySteps, stepsAfterKill } from './steps.ts';

const launcher = fileURLToPath(new URL('../bin/etcdctl.js', import.meta.url));

async function tour(directory: string): Promise<void> {
  const { cluster, env: connection } = await startTourCluster(directory);
  // A context keeps the printed commands short. It is saved apart from the user's own contexts.
  const env = { XDG_CONFIG_HOME: directory, ETCDCTL_CONTEXT: 'tour' };
  try {
    caption('A temporary cluster has started: three members, mutual TLS, and no Docker.');
    await runStep(launcher, directory, { ...connection, XDG_CONFIG_HOME: directory }, contextStep);
    // A busy machine needs more than the default. After the kill, doctor would wait this long for the dead member.
    const patientEnv = { ...env, ETCDCTL_COMMAND_TIMEOUT: '30s' };
    for (const step of everydaySteps) await runStep(launcher, directory, patientEnv, step);
    const killed = await cluster.waitForLeader();
    await killed.kill();
    const { name } = await cluster.waitForLeader();
    caption(`The tour kills the leader, ${killed.name}. The others elect ${name}, and no key is lost.`);
    for (const step of stepsAfterKill(killed.name)) await runStep(launcher, directory, env, step);
  } finally {
    await cluster.stop();
  }
  caption('The tour is over. Try the commands yourself, in a shell with a cluster:');
  suggest('node bin/etcdctl.js sandbox');
  caption('To examine your own cluster, give its address and certificates (see docs/guides/connect.md):');
  suggest('node bin/etcdctl.js doctor --endpoints=HOST:2379 --cacert=FILE --cert=FILE --key=FILE');
}

const directory = mkdtempSync(join(tmpdir(), 'etcdctl-tour-'));
try {
  await tour(directory);
} catch (error) {
  // A reader such as `head` closes the pipe when it has seen enough.
  if (codeOf(error) !== 'EPIPE') {
    process.stderr.write(`The tour has failed: ${messageOf(error)}\n`);
    process.exitCode = 1;
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
