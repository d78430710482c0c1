/** An operator who has chosen a side, and follows the commands of `help recovery` to keep it. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import type { Machine } from './machine.ts';
import { follow, readScreen, type Screen, startTool } from './operator.ts';
import type { Site } from './site.ts';

/** `salvage` ends with 6 or 7 unless checksums prove its result. */
const usualExitCodes = (command: string): number[] => (command.includes(' salvage ') ? [0, 6, 7] : [0]);

/** Runs a printed command on a machine, and plays its supervisor. */
async function paste(site: Site, machine: Machine, command: string): Promise<void> {
  if (/systemctl stop|^mv .+\/manifests\/etcd\.yaml/.test(command))
    return machine.stopAsTold(/\.stopped/.exec(command)?.[0]);
  if (/systemctl start|^mv .+\.stopped\/etcd\.yaml/.test(command)) return machine.start();
  machine.present();
  if (!/^etcd[cu]tl /.test(command)) return void (await site.scene.paste(command));
  const inFolder = command.replaceAll(/[\w-]+\.db\b/g, (name) => `'${join(site.scene.directory, name)}'`);
  const { io, ended } = startTool(site, printedArguments(inFolder), { isEtcdutl: command.startsWith('etcdutl') });
  if (!usualExitCodes(command).includes(await ended)) throw new Error(`${command}\n${io.out()}${io.err()}`);
}

/** The commands below a step of the help, as it is printed on a machine before that machine's first step. */
async function helpOn(site: Site, machine: Machine): Promise<(step: string) => string[]> {
  machine.present();
  const { io, ended } = startTool(site, ['help', 'recovery'], { root: machine.root });
  await ended;
  const steps = io.out().split(/^(?=\w\. |Writes that|Keep one|To keep)/m);
  return (step) =>
    [...(steps.find((each) => each.startsWith(step)) ?? '').matchAll(/^ {5}([a-z].*)/gm)].map(([, line]) => line!);
}

/** Saves both sides as the screen says, compares them as the help says, and returns the names of the files. */
export async function saveSides(site: Site, { machine, fix, text }: Screen): Promise<string[]> {
  const saves = printedCommands(fix).filter((command) => /\bside\d/.test(command));
  if (saves.length !== 2) throw new Error(`the screen does not save two sides:\n${text}`);
  await machine.stopAsTold(/\.stopped/.exec(fix)?.[0]);
  for (const command of saves) await paste(site, machine, command);
  const files = saves.map((command) => /side\d[\w-]+\.db/.exec(command)![0]);
  const [diff = ''] = (await helpOn(site, machine))('Keep one');
  await paste(site, machine, diff.replace('SIDE1.db', files[0]!).replace('SIDE2.db', files[1]!));
  return files;
}

/** Keeps the cluster of `kept`. */
export async function keepCluster(site: Site, kept: Machine, others: readonly Machine[]): Promise<void> {
  const helps = await Promise.all(others.map((machine) => helpOn(site, machine)));
  for (const step of ['a.', 'b.'])
    for (const [at, machine] of others.entries())
      for (const command of helps[at]!(step)) await paste(site, machine, command);
  for (const [at, machine] of others.entries()) {
    const [command = ''] = helps[at]!('c.');
    const flags = printedArguments(command.replace('URL', kept.host.clientUrl)).filter((word) =>
      word.includes('endpoints'),
    );
    const screen = await readScreen(site, machine, flags);
    const failure = await follow(site, screen);
    if (failure !== undefined || !machine.isRunning) throw new Error(`${screen.text}\n${failure}`);
  }
}

/** Restores one side's file on all machines. */
export async function keepFile(site: Site, file: string): Promise<void> {
  copyFileSync(join(site.scene.directory, file), join(site.scene.directory, 'now.db'));
  const helps = await Promise.all(site.machines.map((machine) => helpOn(site, machine)));
  // The precaution may fail, and the first host has no quorum to wait for.
  for (const step of ['2.', '4.', '5.'])
    for (const [at, machine] of site.machines.entries())
      for (const command of helps[at]!(step).filter((each) => !/running-|endpoint health/.test(each)))
        await paste(site, machine, command);
}
