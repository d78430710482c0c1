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

/** Saves two sides that serve, as the fix says. */
export async function saveSides(scene: Scene, fix: string): Promise<void> {
  const saves = printedCommands(fix).filter((command) => command.includes('snapshot save side'));
  expect(saves, fix).toHaveLength(2);
  for (const command of saves) await scene.paste(command);
}

/** Keeps the cluster of `kept`, and lets the other hosts join it. */
export async function keepCluster(scene: Scene, kept: Host, others: readonly Host[]): Promise<void> {
  for (const host of others) await scene.paste(await helpCommand(scene, host, '/member.old-'));
  for (const host of others)
    await follow(scene, host, await nextFix(scene, [...onNode(scene, host), `--only-endpoints=${kept.clientUrl}`]));
}

/** Keeps the data of a host that runs alone, by restoring it on all hosts. */
export async function keepData(scene: Scene, kept: Host, hosts: readonly Host[]): Promise<void> {
  await scene.paste(`etcdctl snapshot save now.db --only-endpoints=${kept.clientUrl}`);
  await restoreOnAll(scene, hosts);
}

/** Restores the side that was saved to `now.db`. */
export async function restoreOnAll(scene: Scene, hosts: readonly Host[]): Promise<void> {
  const peers = hosts.map(({ name, peerUrl }) => `--peer ${name}=${peerUrl}`).join(' ');
  for (const host of hosts) await host.process.stop();
  for (const host of hosts) {
    const restore = `${await helpCommand(scene, host, 'snapshot restore now.db')} ${peers}`;
    // If the host's data has another member's name, the restore says how to move that data aside first.
    await scene.paste(restore).catch(async (error: unknown) => {
      await scene.paste(`${/aside: (mv .*)/.exec(String(error))?.[1] ?? 'false'} && ${restore}`);
    });
  }
  for (const host of hosts) host.start();
}
