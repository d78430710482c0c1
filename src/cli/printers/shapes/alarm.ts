import type { ActiveAlarm, AlarmResolution, Usage } from '../../../operations/alarms/report.ts';
import { alarmTypeName, hex } from '../text.ts';
import { defragShape } from './defrag.ts';
import { given, type Shape, Struct } from './struct.ts';

export const alarmResolutionShape = (resolution: AlarmResolution): Shape =>
  new Struct([
    ['alarms', resolution.alarms.map(alarmShape)],
    ...given('compacted_revision', resolution.compactedRevision),
    ...given('defrag', resolution.defrag && defragShape(resolution.defrag)),
    ...given('disarmed', resolution.disarmed?.map(hex)),
    ...given('usage', resolution.usage?.map(usageShape)),
    ['ok', resolution.ok],
  ]);

const alarmShape = ({ member, id, alarm }: ActiveAlarm): Shape =>
  new Struct([
    ['member', member],
    ['id', hex(id)],
    ['alarm', alarmTypeName(alarm)],
  ]);

const usageShape = ({ name, size, quota }: Usage): Shape =>
  new Struct([
    ['name', name],
    ['size', size],
    ['quota', quota],
  ]);
