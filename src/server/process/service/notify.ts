import { type LogSink, messageOf } from '../../../base/index.ts';
import { send } from './send.ts';

/**
 * Tells the service manager that the server is ready; systemd waits for this if the unit has `Type=notify`. As in etcd,
 * sends nothing if NOTIFY_SOCKET is not set, and only logs a failure.
 */
export async function notifyReady(log: LogSink, env: NodeJS.ProcessEnv = process.env): Promise<void> {
  const { NOTIFY_SOCKET: address = '' } = env;
  log({ level: 'info', message: 'notifying init daemon', fields: {} });
  try {
    const problem = address === '' ? undefined : await send(address, 'READY=1');
    if (problem !== undefined) log({ level: 'warn', message: problem, fields: { NOTIFY_SOCKET: address } });
    log({ level: 'info', message: 'successfully notified init daemon', fields: {} });
  } catch (error) {
    const fields = { NOTIFY_SOCKET: address, error: messageOf(error) };
    log({ level: 'error', message: 'failed to notify systemd for readiness', fields });
  }
}
