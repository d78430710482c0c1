/** The key file of a backup job, whose operator changes the key, loses the old keys, and finds them again. */
import { writeFileSync } from 'node:fs';
import { newKey } from '../../../support/age.ts';

export class Keyring {
  readonly path: string;
  /** The secret keys that the file has now. The first key encrypts. */
  present: string[] = [];
  readonly #all: string[] = [];

  constructor(path: string) {
    this.path = path;
  }

  async change(keepsOld: boolean): Promise<void> {
    const { secret } = await newKey();
    this.#all.unshift(secret);
    this.#write([secret, ...(keepsOld ? this.present : [])]);
  }

  findAll(): void {
    this.#write([...this.#all]);
  }

  #write(secrets: string[]): void {
    this.present = secrets;
    writeFileSync(this.path, secrets.join('\n'));
  }
}
