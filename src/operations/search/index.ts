/** search/: finds the keys whose values match a pattern, in a cluster or a snapshot. It writes nothing. */
export { compilePattern, type Pattern } from './pattern.ts';
export { type Match, searchKeys, type SearchOptions, type SelectedKey } from './search.ts';
