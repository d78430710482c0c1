/** Presents a test host as a kubeadm node to `doctor --local`, and carries out fixes on that node. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { manifest } from '../../../../support/host/node-layouts.ts';
import { eventually, type Flags, type Host, type Scene } from './scene.ts';

export const MANIFESTS = '/etc/kubernetes/manifests';

/** The scene's directory stands for the node's `/`. */
export function put(scene: Scene, path: string, content: string): string {
  const file = join(scene.directory, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
  return file;
}

export const commandOf = (scene: Scene, { name, dataDir, args }: Host): string[] =>
  ['etcd', `--name=${name}`, `--data-dir=${dataDir}`, ...args].map((word) => word.replace(scene.directory, ''));

export function putProcess(scene: Scene, pid: number, words: readonly string[]): void {
  put(scene, `/proc/${pid}/cmdline`, words.map((word) => `${word}\0`).join(''));
  put(scene, `/proc/${pid}/environ`, '');
}

/** The node's boot time is set too, so all processes with a start time have the same. */
export function putStartTime(scene: Scene, pid: number, timeMs: number): void {
  put(scene, '/proc/stat', `btime ${Math.ceil(timeMs / 1000)}\n`);
  put(scene, `/proc/${pid}/stat`, `${pid} (program) S ${'0 '.repeat(18)}1 0\n`);
}

function isAlive(host: Host): boolean {
  try {
    return host.process.alive;
  } catch {
    return false; // It was never started.
  }
}

/**
 * Writes the host's manifest, and its process entry if it is running. Returns the arguments for `doctor`.
 * @param edits changed flags that only the manifest gets
 */
export function onNode(scene: Scene, host: Host, edits: Flags = {}): string[] {
  rmSync(join(scene.directory, 'proc/100'), { recursive: true, force: true });
  scene.node = host;
  putProcess(scene, 1, ['init']);
  if (isAlive(host)) putProcess(scene, 100, commandOf(scene, host));
  host.flags = { ...host.flags, ...edits };
  const walDir = host.flags['wal-dir'];
  // etcd creates its --wal-dir by a rename, so the volume has to be the folder above it.
  const folders = [host.dataDir, ...(walDir === undefined ? [] : [dirname(walDir)])];
  const volumes = Object.fromEntries(folders.map((each) => each.replace(scene.directory, '')).map((at) => [at, at]));
  const pod = manifest('etcd', [{ name: 'etcd', command: commandOf(scene, host) }], volumes);
  put(scene, `${MANIFESTS}/etcd.yaml`, pod);
  return ['--local', `--local-root=${scene.directory}`];
}

/** Starts etcd, and waits until it has exited with the given message. */
export async function failsToStart(host: Host, flags: Flags, message: RegExp): Promise<void> {
  host.start(flags);
  await eventually(() => expect(host.process.alive, host.process.logTail()).toBe(false));
  expect(readFileSync(host.process.logPath, 'utf8')).toMatch(message);
}

/** Reads a single edit, or a numbered list of edits, as an operator would. */
export const editsIn = (fix: string): Flags =>
  Object.fromEntries([
    ...[...fix.matchAll(/(?:to|add|\(\d\) set) --([\w-]+)=(?:'([^']*)'|([^\s;]+))/g)].map(([, flag, quoted, value]) => [
      flag,
      quoted ?? value,
    ]),
    ...[...fix.matchAll(/remove --([\w-]+) in /g)].map(([, flag]) => [flag, undefined]),
  ]);

/** Stops etcd, runs the fix's commands in turn, makes its edits, and starts etcd. */
export async function follow(scene: Scene, host: Host, fix: string): Promise<string[]> {
  const commands = [...fix.matchAll(/`([^`]+)`/g)].map(([, command = '']) => command);
  await host.stop();
  onNode(scene, host);
  const replace = commands.find((command) => command.startsWith('etcdctl member replace'));
  // Retry, because etcd refuses to add a member for some seconds after its peer connections have changed.
  for (const command of commands) if (command !== replace) await eventually(() => scene.paste(command));
  const replaced = replace === undefined ? undefined : scene.paste(replace);
  const isAdded = async () => expect(await scene.host(1).go('member', 'list')).toContain('unstarted');
  // If the command fails first, its error says why no member was added.
  if (replaced) await Promise.race([eventually(isAdded), replaced]);
  host.start(editsIn(fix));
  await replaced;
  await host.serves();
  return onNode(scene, host);
}
