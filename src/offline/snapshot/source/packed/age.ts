/** Encrypts and decrypts streams in the format age v1, with the keys of a file that `age-keygen` has written. */
import {
  attempt,
  decodeSavedText,
  InputLimitError,
  inputLimits,
  latin1,
  messageOf,
  printable,
  readLimitedFile,
} from '../../../../base/index.ts';
import { fileError } from '../../../../base/files/system-files.ts';
import { encryptTemporaryFiles } from '../../../../base/files/temporary-space.ts';
import { withoutKeyText } from '../../../../base/text/key-text.ts';
import { SnapshotError } from '../../errors.ts';

type Chunks = AsyncIterable<Uint8Array>;

/** The package is large, and most runs meet no encrypted file. */
const loadAge = () => import('age-encryption');

/** The other things that people give as a key, by their first line. */
const OTHER_KEYS = [
  [/^(age-encryption\.org|-----BEGIN AGE ENCRYPTED)/, 'is protected by a passphrase, which is not supported'],
  [/^(-----BEGIN .*PRIVATE KEY|ssh-)/, 'has an SSH key, which is not supported'],
  [/^AGE-PLUGIN-/, "has a plugin's key, which is not supported"],
] as const;

const unopened = (message: string, hint: string): SnapshotError =>
  new SnapshotError('packed', message, { hint, reason: 'no-key' });

/** Whether a file could not be decrypted for lack of a key. Such a file is not known to be damaged. */
export const lacksKey = (error: unknown): error is SnapshotError =>
  error instanceof SnapshotError && (error.reason === 'no-key' || error.reason === 'public-key');

/** The file of `--identity`. It is read once, when a key is first needed. No error repeats its content. */
export class KeyFile {
  readonly path: string;
  #keys: Promise<readonly string[]> | undefined;

  constructor(path: string) {
    this.path = withoutKeyText(path);
  }

  /** @throws SnapshotError `no-key` if the file cannot be read, or has anything but secret keys */
  async check(): Promise<void> {
    await this.#read();
  }

  /** Encrypts with the first key. */
  async *encrypt(chunks: Chunks): AsyncGenerator<Uint8Array, undefined> {
    const [{ Encrypter, identityToRecipient }, [first = '']] = await Promise.all([loadAge(), this.#read()]);
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(first));
    yield* await encrypter.encrypt(ReadableStream.from(chunks));
  }

  /**
   * Checks that one of the keys opens a file.
   * @param head the first bytes of the file, which include its header
   * @throws SnapshotError `no-key`, or `archive` if the header is damaged
   */
  async requireKeyOf(head: Buffer): Promise<void> {
    const header = /^.*?\n--- .*?\n/s.exec(head.toString('latin1'))?.[0];
    if (header === undefined) throw damaged('it is cut short, or its header is damaged');
    const decrypter = await this.#decrypter();
    try {
      await decrypter.decryptHeader(head.subarray(0, header.length));
    } catch (error) {
      if (!messageOf(error).startsWith('no identity matched')) throw damaged('its header is damaged');
      const kind = /^-> (scrypt|ssh-)/m.exec(header)?.[1];
      if (kind === undefined || header.includes('\n-> X25519 '))
        throw unopened(
          `no key in ${printable(this.path)} opens this encrypted file`,
          'add the key with which it was encrypted to that file. If the key is right, the header of the encrypted file is damaged',
        );
      const secret = kind === 'scrypt' ? 'a passphrase' : 'an SSH key';
      throw unopened(`the file is encrypted for ${secret}, which is not supported`, 'decrypt it first with age -d');
    }
  }

  /** Yields only bytes that are authentic. @throws the errors of `requireKeyOf` and of `chunks` */
  async *decrypt(head: Buffer, chunks: Chunks): AsyncGenerator<Uint8Array, undefined> {
    await this.requireKeyOf(head);
    let [hasEnded, hasFailed] = [false, false];
    async function* input(): AsyncGenerator<Uint8Array, undefined> {
      try {
        yield* chunks;
        hasEnded = true;
      } catch (error) {
        hasFailed = true;
        throw error;
      }
    }
    try {
      yield* await (await this.#decrypter()).decrypt(ReadableStream.from(input()));
    } catch (error) {
      if (hasFailed) throw error;
      throw damaged(hasEnded ? 'it is cut short, or one of its bytes has changed' : 'one of its bytes has changed');
    }
  }

  async #decrypter() {
    const [{ Decrypter }, keys] = await Promise.all([loadAge(), this.#read()]);
    const decrypter = new Decrypter();
    for (const key of keys) decrypter.addIdentity(key);
    return decrypter;
  }

  #read(): Promise<readonly string[]> {
    encryptTemporaryFiles();
    return (this.#keys ??= keysIn(this.path));
  }
}

const damaged = (problem: string): SnapshotError =>
  new SnapshotError('archive', `the encrypted file cannot be decrypted: ${problem}`);

async function keysIn(path: string): Promise<readonly string[]> {
  const { identityToRecipient } = await loadAge();
  const hint = 'give --identity=FILE with a file that age-keygen has written';
  const refusal = (problem: string, reason: SnapshotError['reason'] = 'no-key'): SnapshotError =>
    new SnapshotError('packed', `the key file ${printable(path)} ${problem}`, { hint, reason });
  let text: string;
  try {
    const bytes = readLimitedFile(path, inputLimits.configFile);
    // A key file with a passphrase is no text, but its first line tells what it is.
    text = attempt(() => decodeSavedText(bytes)) ?? latin1(bytes);
  } catch (error) {
    throw refusal(
      `cannot be read: ${messageOf(error instanceof InputLimitError ? error : fileError('open', path, error))}`,
    );
  }
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  const keys = lines.filter((line) => line !== '' && !line.startsWith('#'));
  if (keys.length === 0)
    throw refusal(
      text.includes('AGE-SECRET-KEY-') ? 'has its key inside a comment: its line breaks may be lost' : 'has no key',
    );
  for (const key of keys) {
    if (key.startsWith('age1'))
      throw refusal('has a public key, but a backup is read back with its secret key', 'public-key');
    const other = OTHER_KEYS.find(([start]) => start.test(key))?.[1];
    if (other !== undefined) throw refusal(other);
    if (!(await identityToRecipient(key).catch(() => undefined)))
      throw refusal(`has no valid key in line ${lines.indexOf(key) + 1}`);
  }
  return keys;
}
