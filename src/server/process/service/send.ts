import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { codeOf } from '../../../base/index.ts';

/** Time limit for systemd-notify, which waits until the service manager has read the message. */
const TIMEOUT_MS = 10_000;
/** CAP_SYS_ADMIN in `CapEff`: allows sending a message on behalf of another process. */
const CAP_SYS_ADMIN = 1n << 21n;

const IGNORED = `the service manager may ignore that the server is ready: without privileges Node can only have systemd-notify \
say so, in its own name. Set NotifyAccess=all in the unit`;

/**
 * Sends a message to the socket of a service manager. Node does not support datagrams on unix sockets, so this runs
 * systemd-notify. By default, systemd accepts messages only from the main process of a unit, so systemd-notify needs
 * CAP_SYS_ADMIN to send in the name of this process.
 * @returns a warning if the service manager may ignore the message
 */
export async function send(address: string, state: string): Promise<string | undefined> {
  const env = { PATH: process.env['PATH'] ?? '/usr/bin:/bin', NOTIFY_SOCKET: address };
  const child = spawn('systemd-notify', [state], { env, stdio: ['ignore', 'ignore', 'pipe'], timeout: TIMEOUT_MS });
  let said = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => void (said += text));
  await new Promise<void>((resolve, reject) => {
    child.on('error', (error) => reject(new Error(explain(error), { cause: error })));
    child.on('close', (code, signal) => {
      if (code === 0) resolve();
      else reject(new Error(said.trim() || `systemd-notify ended with ${signal ?? code}`));
    });
  });
  return hasSysAdmin() ? undefined : IGNORED;
}

function explain(error: Error): string {
  if (codeOf(error) !== 'ENOENT') return error.message;
  return 'there is no systemd-notify on PATH, which Node needs for it: install systemd, or use the standalone etcd';
}

function hasSysAdmin(): boolean {
  try {
    const [, capabilities = '0'] = /^CapEff:\s*([0-9a-f]+)$/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
    return (BigInt(`0x${capabilities}`) & CAP_SYS_ADMIN) !== 0n;
  } catch {
    return true; // Without /proc, assume that it is allowed.
  }
}
