/** local/: turns the member that src/node has found into the settings of `--local`. */
export { localMemberOf, rootOf } from './member.ts';
export { localDistribution } from './suggestion.ts';
