import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import process from 'node:process';
import { root } from '../project.ts';
import { writeManPages } from './man-pages.ts';
import { writeNotices } from './notices.ts';

/** Writes everything that an archive has besides the executable. Needs `npm run build`. */
export async function writeContents(directory: string, glibcVersion: string | undefined): Promise<void> {
  for (const name of ['man/man1', 'completions']) mkdirSync(`${directory}/${name}`, { recursive: true });
  await writeManPages(`${directory}/man/man1`);
  for (const tool of ['etcdctl', 'etcdutl']) {
    const names = { bash: `${tool}.bash`, zsh: `_${tool}`, fish: `${tool}.fish`, powershell: `${tool}.ps1` };
    for (const [shell, name] of Object.entries(names)) {
      writeFileSync(
        `${directory}/completions/${name}`,
        execFileSync(process.execPath, [`${root}bin/${tool}.js`, 'completion', shell]),
      );
    }
  }
  await writeNotices(directory, glibcVersion);
}
