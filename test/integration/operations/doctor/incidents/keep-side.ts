/** After a screen that asks for a choice, these functions keep one side with the commands of `help recovery`. */
import { expect } from 'vitest';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { nextFix } from './incident.ts';
import { follow, onNode } from './on-node.ts';
import type { Host, Scene } from './scene.ts';

/** Stops the host's etcd, and returns the first command of its help that has these words. */
async function helpCommand(scene: Scene, host: Host, words: string): Promise<string> {
  await host.process.stop();
  onNode(scene, host);
  const help = await scene.paste(`ETCDCTL_LOCAL_ROOT=${shellQuote(scene.directory)} etcdctl help recovery`);
  return help.split('\n').find((line) => line.startsWith('     ') && line.includes(words)) ?? 'false';
}

/** Keeps the cluster of `kept`, and lets the other hosts join it. Returns the arguments for `doctor` on the last host. */
export async function keepCluster(scene: Scene, fix: string, kept: Host, others: readonly Host[]): Promise<string[]> {
  expect(fix).toMatch(/choose the side to keep: .*help recovery/);
  for (const command of printedCommands(fix).filter((each) => /\bside\d/.test(each))) {
    if (command.includes(' salvage ')) await Promise.all(others.map((host) => host.stop()));
    // salvage tells its verdict by its exit code, so the file shows that the command has worked.
    await scene.paste(command.startsWith('etcdctl') ? command : `${command}; test -s side1*`);
  }
  for (const host of others) await scene.paste(await helpCommand(scene, host, '/member.old-'));
  let args: string[] = [];
  for (const host of others)
    args = await follow(
      scene,
      host,
      await nextFix(scene, [...onNode(scene, host), `--only-endpoints=${kept.clientUrl}`]),
    );
  return args;
}

/** Keeps the data of a host that runs alone, by restoring it on all hosts. @param listed the name in its member list */
export async function keepData(scene: Scene, kept: Host, listed: string, hosts: readonly Host[]): Promise<void> {
  await scene.paste(`etcdctl snapshot save now.db --only-endpoints=${kept.clientUrl}`);
  const gone = hosts.some(({ name }) => name === listed) ? [] : [`--peer ${listed}=`];
  const peers = [...gone, ...hosts.map(({ name, peerUrl }) => `--peer ${name}=${peerUrl}`)].join(' ');
  for (const host of hosts) await host.process.stop();
  for (const host of hosts) await scene.paste(`${await helpCommand(scene, host, 'snapshot restore now.db')} ${peers}`);
  for (const host of hosts) host.start();
}
