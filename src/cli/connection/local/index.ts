/** local/: turns the member that src/host/machine has found into the settings of `--local`. */
export { localMemberOf, rootOf } from './member.ts';
export { localDistribution } from './suggestion.ts';
