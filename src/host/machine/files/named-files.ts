import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { closing, FileError, fileError, inputLimits, readLimitedFile } from '../../../base/index.ts';
import { isRoot } from '../../../base/process/as-user.ts';
import { linesOf, namesIn, readBytes, resolveLinks, statOf } from './node-root.ts';
import { checkAs, type Controller, openAs } from './open-as.ts';
import { writersOf } from './users.ts';

/** Maps a path to the location at which the member's process sees the file: a root directory, and the path below it. */
type Locate = (path: string) => readonly [base: string, path: string] | undefined;

/**
 * Reads the files that a member's settings name. If an unprivileged user controls the process, manifest or unit that
 * has these settings, root reads only files that this user can read too. Paths are given as this process sees them.
 */
export class NamedFiles {
  readonly #root: string;
  readonly #controllers: readonly Controller[];
  readonly #locate: Locate | undefined;

  /** @param locate needed for a process in a container, whose file paths differ from the node's paths */
  constructor(root: string, controllers: readonly Controller[] = [], locate?: Locate) {
    this.#root = root;
    this.#controllers = isRoot() ? controllers.filter(({ user }) => user.uid !== 0) : [];
    this.#locate = locate;
  }

  /** True if this process is root but reads files with the permissions of another user. */
  get isRestricted(): boolean {
    return this.#controllers.length > 0;
  }

  /**
   * Returns a reader that is also limited to the permissions of every user who can edit the given manifests, units or
   * settings files.
   */
  withDefinitionFiles(...files: readonly string[]): NamedFiles {
    const added = files.flatMap((source) => {
      const stats = statOf(source);
      return stats?.isFile() ? writersOf(this.#root, stats).map((user) => ({ user, source })) : [];
    });
    return new NamedFiles(this.#root, [...this.#controllers, ...added], this.#locate);
  }

  /** @throws {RightsError | FileError | InputLimitError} */
  read(path: string): Buffer {
    const [first] = this.#controllers;
    // Reading a pipe or a terminal would wait forever.
    const stats = statOf(path);
    if (stats?.isFIFO() || (first !== undefined && stats?.isFile() === false))
      throw new FileError('open', path, 'EINVAL', 'not a regular file');
    if (first === undefined) return readBytes(path);
    this.check(path);
    const descriptor = openAs(first, ...this.#placeOf(path));
    using _file = closing(descriptor);
    return readLimitedFile(path, inputLimits.configFile, descriptor);
  }

  /** Opens a regular file of any size, and returns its descriptor. @throws {RightsError | FileError} */
  open(path: string): number {
    const [first] = this.#controllers;
    const notRegular = (): FileError => new FileError('open', path, 'EINVAL', 'not a regular file');
    // Merely opening a device can have an effect.
    if (statOf(path)?.isFile() === false) throw notRegular();
    this.check(path);
    const descriptor = first === undefined ? openWithoutWaiting(path) : openAs(first, ...this.#placeOf(path));
    if (fstatSync(descriptor).isFile()) return descriptor;
    closeSync(descriptor);
    throw notRegular();
  }

  /** Reads a text file, with line feeds as line ends. */
  readLines(path: string): string {
    return linesOf(this.read(path), path);
  }

  /**
   * Checks the permissions for a file that other code will read. A missing file is not an error. @throws {RightsError}
   */
  check(path: string): void {
    for (const controller of this.#controllers) checkAs(controller, ...this.#placeOf(path));
  }

  /** Connecting to a socket needs the right to write to it. @throws {RightsError} */
  checkSocket(path: string): void {
    if (statOf(path)?.isSocket() !== true) return;
    for (const controller of this.#controllers) checkAs(controller, ...this.#placeOf(path), constants.O_WRONLY);
  }

  /** Checks the folders and files of a member's data, before other code reads them. @throws {RightsError} */
  checkData(dataDir: string, walDir = join(dataDir, 'member/wal')): void {
    if (!this.isRestricted) return;
    for (const folder of [join(dataDir, 'member/snap'), walDir]) {
      this.check(folder);
      // Check only the files that etcd reads. Other files, such as a copy made by root, do not matter.
      const names = namesIn(folder).filter((name) => /^db$|\.(wal|snap|snap\.db)$/.test(name));
      for (const name of names) this.check(join(folder, name));
      // The other code follows a link in a container's volume to the node's file, and not to the container's file.
      const isOnNode = folder.startsWith(`${this.#root}/`) && !folder.startsWith(`${this.#root}/proc/`);
      for (const name of isOnNode ? names : []) resolveLinks(this.#root, join(folder, name).slice(this.#root.length));
    }
  }

  #placeOf(path: string): [base: string, path: string] {
    const onNode = path.startsWith(`${this.#root}/`) ? [this.#root, path.slice(this.#root.length)] : ['', path];
    const [base = '', inner = ''] = this.#locate?.(path) ?? onNode;
    return [base, resolveLinks(base, inner)];
  }
}

function openWithoutWaiting(path: string): number {
  try {
    return openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  } catch (cause) {
    throw fileError('open', path, cause);
  }
}
