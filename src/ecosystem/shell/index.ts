/** shell/: reads shell text without running it. What only a running shell would know becomes a placeholder. */
export { inDirectory, splitAssignment } from './builtins.ts';
export { Expander, MAX_TEXT_LENGTH } from './expand.ts';
export { type Call, remoteWrapper } from './programs.ts';
export { findCalls } from './reader.ts';
export { type Environment, Scope } from './scope.ts';
export { refusal, requireKnown, startsUnknown, unknown, unknownIn, withUnknownAs } from './unknown.ts';
