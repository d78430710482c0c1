import { trimSpace } from '../../base/go/space.ts';
import type { Credentials } from '../../client/index.ts';
import type { Prompter } from '../io/password.ts';

/**
 * Reads the credentials from a user flag and a password flag, whose names differ between commands. The user flag is
 * `name[:password]`, or only the name if the password flag is set. Prompts for a missing password.
 */
export async function readCredentials(
  prompter: Prompter,
  { user, password }: { readonly user: string; readonly password: string },
  prompt: string,
  beforePrompt?: () => Promise<unknown>,
): Promise<Credentials | undefined> {
  if (user === '') return undefined;
  if (password !== '') return { name: user, password };
  const colon = user.indexOf(':');
  if (colon >= 0) return { name: user.slice(0, colon), password: user.slice(colon + 1) };
  await beforePrompt?.();
  const { askPassword } = await import('../io/password.ts');
  const line = await askPassword(prompter, prompt);
  return { name: user, password: trimSpace(line) || line };
}
