import { dirname } from 'node:path';
import { LogLock } from '../../../base/files/log-lock.ts';
import { MemberStartError } from '../errors.ts';

export class MemberLogLock extends LogLock {
  /** @throws MemberStartError */
  take(segment: string): void {
    if (this.tryTake(segment)) return;
    throw new MemberStartError(`'${dirname(segment)}' is in use: another member writes to this log`);
  }
}
