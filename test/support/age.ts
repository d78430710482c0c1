/** Keys and encrypted files for tests, without the program `age`. */
import { Decrypter, Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';

/** Returns the text of a key file, and its secret key. The key is post-quantum; the tests beside Debian's `age` have X25519 keys. */
export async function newKey(): Promise<{ text: string; secret: string }> {
  const secret = await generateIdentity();
  return {
    secret,
    text: `# created: 2027-01-01T00:00:00Z\n# public key: ${await identityToRecipient(secret)}\n${secret}\n`,
  };
}

export async function encrypted(bytes: Uint8Array, secret: string): Promise<Buffer> {
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(secret));
  return Buffer.from(await encrypter.encrypt(bytes));
}

export async function decrypted(bytes: Uint8Array, secret: string): Promise<Buffer> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(secret);
  return Buffer.from(await decrypter.decrypt(bytes));
}
