import { AlarmType, Event_EventType, Permission_Type } from '../../protocol/wire/index.ts';

/** Formats like Go's %x. */
export const hex = (value: bigint): string => value.toString(16);

/** Formats like Go's %016x, which etcd uses for lease IDs. A minus sign counts as a digit. */
export function hex16(value: bigint): string {
  return value < 0n ? `-${hex(-value).padStart(15, '0')}` : hex(value).padStart(16, '0');
}

const eventTypes = Object.keys(Event_EventType);
const permissionTypes = Object.keys(Permission_Type);
const alarmTypes = Object.keys(AlarmType);

// Enum values that are not known here, e.g. from a newer server, are printed as numbers, as in Go.
const nameOf = (names: readonly string[], value: number): string => names[value] ?? String(value);

export const eventTypeName = (type: number): string => nameOf(eventTypes, type);
export const permissionTypeName = (type: number): string => nameOf(permissionTypes, type);
export const alarmTypeName = (type: number): string => nameOf(alarmTypes, type);
