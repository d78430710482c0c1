/**
 * wire/: etcd's messages and the methods that carry them. The .proto files in
 * proto/ are ours; gen/ is made from them by `npm run generate`. 64-bit fields
 * are bigint, enums are numbers, bytes are Uint8Array, names are those of the .proto files.
 *
 * This file exports types and enum values, such as `Event_EventType.DELETE`.
 * The codecs are reached through `wire/services/<service>.ts`, one file per
 * service, so that a command loads no codec it does not use.
 */
export * from './gen/enums.ts';
export type * from './gen/messages.ts';
export type { Init, WireMethod } from './method.ts';
