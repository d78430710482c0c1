/** Runs `journalctl` and `systemctl`, the only programs that `doctor --local` runs. */
import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import { attempt, InputLimitError, inputLimits, TextError } from '../../../base/index.ts';
import { quoteLine } from '../../etcd-log/index.ts';

/** Returns the program's stdout. @throws {TextError} if the program is missing, fails, or exceeds a limit */
export type SystemTools = (tool: 'journalctl' | 'systemctl', args: readonly string[]) => Promise<Buffer>;

/** PATH is not used, because root may have inherited it from another user. The last folder is NixOS's. */
const SYSTEM_FOLDERS = ['/usr/bin', '/bin', '/run/current-system/sw/bin'];
const TIMEOUT_MS = 10_000;
/** No variable is inherited, because variables choose a pager, a bus and libraries, and may hold etcd's password. */
const ENVIRONMENT = { LC_ALL: 'C', SYSTEMD_COLORS: '0' };

const isProgram = (path: string): boolean => attempt(() => statSync(path).isFile()) === true;

export const systemTools =
  (folders: readonly string[] = SYSTEM_FOLDERS, timeoutMs: number = TIMEOUT_MS): SystemTools =>
  (tool, args) =>
    new Promise((resolve, reject) => {
      const program = folders.map((folder) => `${folder}/${tool}`).find(isProgram);
      if (program === undefined) throw new TextError(`${tool} is not installed`);
      const limit = inputLimits.systemToolOutput;
      const bounds = { timeout: timeoutMs, maxBuffer: limit.maxBytes, killSignal: 'SIGKILL' } as const;
      const options = { ...bounds, env: ENVIRONMENT, cwd: '/', encoding: 'buffer' } as const;
      const child = execFile(program, ['--no-pager', ...args], options, (error, stdout, stderr) => {
        // The systemctl of CentOS 7 prints the properties that it knows, and exits with 1 if any property is unknown.
        const hasProperties = tool === 'systemctl' && error?.code === 1 && stdout.length > 0;
        if (error === null || hasProperties) return resolve(stdout);
        // A part of the output is of no use, because the newest lines come last.
        let reason = quoteLine(stderr.toString().trim().split('\n').at(-1) ?? '') || `exit status ${error.code}`;
        if (error.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER') reason = new InputLimitError(limit).message;
        else if (error.killed === true) reason = `no result within ${timeoutMs / 1000} s`;
        return reject(new TextError(`${tool}: ${reason}`));
      });
      child.stdin?.end();
    });
