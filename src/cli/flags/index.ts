/**
 * flags/: parses command lines like pflag 1.0.10 and cobra 1.10.2, with the same error messages. `FlagSpecs` records
 * define the flags, and `parseFlags` parses them. This module does not know any command, and neither prints nor exits.
 * usage.ts, empty-warnings.ts and seconds.ts are not exported here, because every command would then load them.
 */
export { FlagError } from '../../base/go/pflag-error.ts';
export { formatCsvLine, parseCsvLine } from './csv.ts';
export { refuseEmptyFlags } from './empty.ts';
export { UnknownCommandError } from './errors.ts';
export { flagName } from './names.ts';
export { firstPositional, flagValue, parseFlags, scanFlags, valuesOf } from './parse.ts';
export {
  bool,
  credentialFile,
  duration,
  type FlagSpec,
  type FlagSpecs,
  type FlagValues,
  filePath,
  freeText,
  int,
  int64,
  onlyOnce,
  singleString,
  string,
  stringArray,
  stringSlice,
  uint,
  uint64,
} from './spec.ts';
