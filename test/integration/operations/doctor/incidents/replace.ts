import { expect } from 'vitest';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { eventually, type Flags, type Host, initialCluster, type Scene } from './scene.ts';

/** Runs the fix's `member replace` in a cluster of three, and starts the new member once it has been added. */
export async function replaceAsTold(scene: Scene, host: Host, fix: string, flags: Flags = {}): Promise<void> {
  const hosts = [1, 2, 3].map((number) => scene.host(number));
  const replaced = scene.paste(printedCommands(fix).find((command) => command.includes('member replace')) ?? 'false');
  replaced.catch(() => undefined); // awaited below
  await eventually(async () => expect(await scene.host(1).go('member', 'list')).toContain('unstarted'));
  host.start({ 'initial-cluster': initialCluster(hosts), 'initial-cluster-state': 'existing', ...flags });
  await replaced;
}
