import { fileURLToPath } from 'node:url';
import packageJson from '../package.json' with { type: 'json' };

/** The repository's directory, with a trailing separator. */
export const root = fileURLToPath(new URL('..', import.meta.url));

export const { dependencies, version } = packageJson;
