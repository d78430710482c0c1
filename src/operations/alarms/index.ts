/** alarms/: resolves NOSPACE alarms. */
export { type ResolveEvent, resolveAlarms } from './resolve.ts';
