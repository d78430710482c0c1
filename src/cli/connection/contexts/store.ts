import { closeSync, fstatSync, openSync, type Stats } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { makeDirectoriesDurably } from '../../../base/files/directories.ts';
import {
  advice,
  attempt,
  builtins,
  decodeSavedText,
  etcdctl,
  FileError,
  fileError,
  type FileSystem,
  inputLimits,
  readLimitedFile,
  shell,
  shellWord,
  type Warning,
} from '../../../base/index.ts';
import { exposureWarnings, readBytes, replacePrivateText, restrictMode } from '../../../base/files/text-files.ts';
import { homeDirectory } from '../environment.ts';
import { badArgs, type CliError, commandError } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import { callerFiles } from '../../process/sudo.ts';
import { configFolder, currentContext } from './choose.ts';
import { type Addressed, type Connection, type FileContents, fileFlags, type StoredContext } from './connection.ts';
import { addressesIn, formatContext, holdsSecret, parseContext, type ReadContext, unusable } from './context-file.ts';

type Owner = Pick<Io, 'env' | 'userId'>;

/**
 * The permission bits that let other users read a file. Windows protects the user's profile with an access control list
 * instead.
 */
const othersMayRead = process.platform === 'win32' ? 0 : 0o044;
const LOCK_TIMEOUT_MS = 30_000;
const suffix = '.json';

/**
 * Stores a user's contexts in the configuration folder. Each context is `contexts/<name>.json`, and the file `context`
 * holds the name of the current context. Files are replaced atomically, so concurrent commands never leave a mixed
 * file.
 */
export class ContextStore {
  /** What the user has to know about the writes so far. */
  readonly warnings: Warning[] = [];
  readonly #io: Owner;
  readonly #folder: string;
  readonly #files: FileSystem;

  /** @throws {CliError} exit code 1 if the environment names no home directory */
  constructor(io: Owner, files: FileSystem = callerFiles(io)) {
    const folder = configFolder(io.env);
    if (folder === undefined) {
      throw commandError('cannot locate the contexts folder: neither HOME nor XDG_CONFIG_HOME is set');
    }
    this.#io = io;
    this.#files = files;
    this.#folder = folder;
  }

  get current(): string {
    return currentContext(this.#io.env);
  }

  /** The names of all contexts, sorted. */
  names(): string[] {
    try {
      const files = this.#files.list(join(this.#folder, 'contexts'));
      return files
        .filter((file) => file.endsWith(suffix))
        .map((file) => file.slice(0, -suffix.length))
        .filter(isName);
    } catch (error) {
      if (error instanceof FileError && error.code === 'ENOENT') return [];
      throw error;
    }
  }

  has(name: string): boolean {
    return this.#files.stat(this.#path(name)) !== undefined;
  }

  /** @throws {CliError} exit code 1 if it does not exist, or its file must not be used */
  read(name: string): ReadContext {
    const path = this.#path(name);
    const { bytes, stats } = this.#open(name, path);
    this.#checkOwner(path, stats);
    const found = parseContext(name, path, bytes, homeDirectory(this.#io.env));
    if ((stats.mode & othersMayRead) !== 0 && holdsSecret(found.context.connection)) {
      throw unusable(path, 'it holds a password, and others can read it', shell`chmod 600 ${shellWord(path)}`);
    }
    return found;
  }

  /**
   * Whether writes through a context need confirmation. The file is searched as plain text, so that a context with a
   * damaged file keeps its protection when `context add` replaces it.
   */
  isProtected(name: string): boolean {
    if (!this.has(name)) return false;
    const text = decodeSavedText(Buffer.from(readBytes(this.#files, this.#path(name))));
    return /"protected"\s*:(?!\s*(false|null))/.test(text);
  }

  /** Reads which cluster a context protects, even if `read` refuses its file. Undefined if the file is unreadable. */
  protectionOf(name: string): StoredContext | undefined {
    return attempt(() => {
      const path = this.#path(name);
      const { bytes } = this.#open(name, path);
      const parsed = attempt(() => parseContext(name, path, bytes, homeDirectory(this.#io.env)).context);
      return parsed ?? { name, isProtected: this.isProtected(name), connection: { endpoints: addressesIn(bytes) } };
    });
  }

  /**
   * Adds or replaces a context, and returns whether it is protected.
   * @param protect undefined keeps the protection of the context that is replaced
   */
  async write(name: string, { connection, knownAs }: Addressed, protect: boolean | undefined): Promise<boolean> {
    const path = this.#path(name);
    makeDirectoriesDurably(this.#files, dirname(path));
    // Without the lock, another process could protect the context between the read and the write.
    const { lockFile, notLocked } = await import('../../../base/files/file-lock.ts');
    using lock = await lockFile(dirname(path), 'exclusive', LOCK_TIMEOUT_MS);
    if (!lock.held) this.warnings.push(notLocked('the contexts', 'a concurrent change of this context may be lost'));
    const isProtected = protect ?? this.isProtected(name);
    replacePrivateText(this.#files, path, formatContext({ name, connection, knownAs, isProtected }));
    if (holdsSecret(connection)) this.warnings.push(...exposureWarnings(this.#files, path));
    return isProtected;
  }

  /**
   * Stores certificates for a context, and returns their paths. The file names are new each time, so a context switches
   * to the new set atomically when its JSON file is replaced.
   */
  writeCertificates(name: string, contents: FileContents): Connection {
    makeDirectoriesDurably(this.#files, this.#certificates);
    restrictMode(this.#files, this.#certificates, 0o700);
    const prefix = resolve(this.#certificates, `${checkedName(name)}-${builtins.crypto.randomUUID().slice(0, 8)}`);
    const files = Object.entries(contents).map(([flag, text]) => ({ flag, text, path: `${prefix}-${flag}.pem` }));
    for (const { path, text } of files) replacePrivateText(this.#files, path, text);
    this.warnings.push(...exposureWarnings(this.#files, `${prefix}-key.pem`));
    return Object.fromEntries(files.map(({ flag, path }) => [flag, path]));
  }

  /**
   * Removes the certificate files that `writeCertificates` stored for this connection, unless a context still uses
   * them.
   */
  releaseCertificates(connection: Connection): void {
    const paths = fileFlags
      .flatMap((flag) => connection[flag] ?? [])
      .filter((path) => dirname(path) === this.#certificates && /-[\da-f]{8}-(cacert|cert|key)\.pem$/.test(path));
    if (paths.length === 0) return;
    let texts: string[];
    try {
      // Search the context files for certificate paths as plain text, without parsing them. The user may still repair a
      // damaged file, and that context then needs its certificates.
      texts = this.names().map((name) => decodeSavedText(this.#open(name, this.#path(name)).bytes));
    } catch {
      return; // An unreadable context may still use the files.
    }
    for (const path of paths) if (!texts.some((text) => text.includes(basename(path)))) this.#files.removeTree(path);
  }

  /** The connection of a context; empty if there is none, or if it cannot be used. */
  connectionOf(name: string): Connection {
    return attempt(() => this.read(name).context.connection) ?? {};
  }

  /** Makes an existing context current. An empty name clears the current context. */
  use(name: string): void {
    const path = join(this.#folder, 'context');
    if (name !== '') replacePrivateText(this.#files, path, `${name}\n`);
    else if (this.#files.stat(path) !== undefined) this.#remove(path);
  }

  /** Removes a context. If it was the current context, no context is current afterwards. */
  remove(name: string): void {
    const [isStored, isCurrent] = [this.has(name), this.current === name];
    // An interrupted run leaves the name selected. Until a second run clears it, commands fail instead of going to the
    // default endpoint, which is why the context is removed first.
    if (!isStored && !isCurrent) throw this.#missing(name);
    const connection = this.connectionOf(name);
    if (isStored) this.#remove(this.#path(name));
    if (isCurrent) this.use('');
    this.releaseCertificates(connection);
  }

  get #certificates(): string {
    return resolve(this.#folder, 'certificates');
  }

  #path(name: string): string {
    return join(this.#folder, 'contexts', checkedName(name) + suffix);
  }

  #open(name: string, path: string): { bytes: Buffer; stats: Stats } {
    let descriptor: number | undefined;
    try {
      descriptor = openSync(path, 'r');
      return { stats: fstatSync(descriptor), bytes: readLimitedFile(path, inputLimits.configFile, descriptor) };
    } catch (cause) {
      const error = fileError('open', path, cause);
      throw error.code === 'ENOENT' ? this.#missing(name) : error;
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }

  /**
   * Checks the file's owner, because anyone who can write a context can redirect the user's requests. Under sudo, the
   * user who ran sudo is accepted as the owner.
   */
  #checkOwner(path: string, { uid }: Stats): void {
    const { userId, env } = this.#io;
    const mayOwn = [userId, 0, ...(userId === 0 ? [Number(env['SUDO_UID'])] : [])];
    if (userId !== undefined && !mayOwn.includes(uid)) {
      throw unusable(path, 'it belongs to another user', 'if you trust its content, take ownership of it with chown');
    }
  }

  #missing(name: string): CliError {
    const names = this.names();
    const known =
      names.length === 0
        ? advice`no contexts exist yet; to add this one: ${etcdctl`context add ${name} --only-endpoints=URL`}`
        : `available contexts: ${names.join(', ')}`;
    const isCurrent =
      name === this.current
        ? [advice`the missing context is set as the current context; to select another: ${etcdctl`context use NAME`}`]
        : [];
    return commandError(`there is no context ${name}`, [known, ...isCurrent]);
  }

  #remove(path: string): void {
    this.#files.remove(path);
    this.#files.syncDirectory(dirname(path));
  }
}

const isName = (text: string): boolean => /^\w[\w.-]*$/.test(text);

/** @throws {CliError} exit code 128 */
function checkedName(text: string): string {
  if (isName(text)) return text;
  throw badArgs(
    `invalid context name "${text}": use ASCII letters, digits, "_", "-" and ".", and do not start with "-" or "."`,
  );
}
