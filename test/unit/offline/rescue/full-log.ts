import { AlarmRequest_AlarmAction, AlarmType } from '../../../../src/protocol/wire/index.ts';
import { Log, put, type Request } from '../../../support/offline/rescue-fixture.ts';

export const alarm = (type: AlarmType, memberID = 1n): Request => ({
  alarm: { action: AlarmRequest_AlarmAction.ACTIVATE, memberID, alarm: type },
});
export const del = (key: string): Request => ({ delete_range: { key: Buffer.from(key) } });

/** A log that ends at revision 5, with the key `a`. */
export const fullLog = (): Log =>
  new Log().add(put('a', 'old'), put('a', 'new'), put('b'), alarm(AlarmType.NOSPACE), del('b')).commit();
