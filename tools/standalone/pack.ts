import { execFileSync } from 'node:child_process';
import process from 'node:process';
import { TOOLS } from './build.ts';

/** The same files give the same archive, whoever packs them and when. */
const reproducible = [
  '--owner=0',
  '--group=0',
  '--numeric-owner',
  '--mtime=@0',
  '--mode=u=rwX,go=rX',
  '--sort=name',
  '--format=ustar',
];

/**
 * Packs the executable into a .tar.xz of a third of its size. Needs GNU tar and xz.
 * @param names files and folders in `directory`; the first name of the executable holds the data, the others are links
 * @param preset of xz; 6 takes about a minute of CPU time
 */
export function pack(directory: string, archive: string, names: readonly string[] = TOOLS, preset = 6): void {
  // Blocks of this size are compressed at the same time. The filter is for machine code; it changes nothing else.
  const compress = `xz --x86 --lzma2=preset=${preset} --block-size=24MiB --threads=0`;
  const args = ['-cf', archive, ...reproducible, `--use-compress-program=${compress}`, '-C', directory, ...names];
  const env = { ...process.env, XZ_OPT: '', XZ_DEFAULTS: '' };
  execFileSync('tar', args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
}
