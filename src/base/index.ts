/**
 * base/: functions that every module may use: bytes, deadlines, files, checksums, and Go's text formats of numbers,
 * durations and sizes. It imports no other module of this project, and only the package that decodes UTF-16.
 * Every command loads all that this file exports, so the files that only some commands need are imported by their paths.
 */
export { assert } from './assert.ts';
export { attempt } from './attempt.ts';
export { builtins } from './builtins.ts';
export {
  asBuffer,
  compareBytes,
  concatBytes,
  encodeUint64,
  equalBytes,
  hexEscape,
  latin1,
  NO_BYTES,
  prefixEnd,
} from './bytes.ts';
export type { CancelSignal } from './cancel-signal.ts';
export { type Clock, type Repetition, secondsSince, systemClock } from './time/clock.ts';
export { Deadline, type DeadlineSource } from './time/deadline.ts';
export {
  allKeys,
  hasPrefix,
  type KeyOrRange,
  type KeyRange,
  prefixRange,
  rangeContains,
  rangeIsWithin,
  singleKey,
} from './etcd/key-range.ts';
export { failUnlessFinished } from './process/exit-guard.ts';
export type { File, FileInfo, FileSystem, OpenMode } from './files/files.ts';
export { FileError, ifReadable, isDeniedFile, isMissingFile, statIfPermitted } from './files/file-errors.ts';
export { formatDuration, formatMs, parseDuration } from './go/duration.ts';
export { endFirstProcessOnSignals, isFirstProcess } from './process/first-process.ts';
export { ignoresHangup, inheritingHangup, keepIgnoringHangup } from './process/hangup.ts';
export { atTurnEnd, oneAtATime, soon } from './soon.ts';
export { maxInt64, maxUint64, parseBool, parseInt64, parseUint64 } from './go/number.ts';
export { quote, quoteRune } from './go/quote.ts';
export { atLeast, checkLimit, type InputLimit, InputLimitError, inputLimits } from './input/limits.ts';
export { limited, readLimited, readLimitedFile } from './input/read-limited.ts';
export { type LogEvent, logOf, type LogSink, type LogValue } from './log-event.ts';
export { closing, fileError, isPresent, systemPath } from './files/system-files.ts';
export { escapeControls, printable, unprintable } from './text/printable.ts';
export {
  decodeSavedText,
  isWideText,
  textDecoderFor,
  WIDE_TEXT,
  withoutByteOrderMark,
} from './text/saved-text.ts';
export {
  type Advice,
  advice,
  askedFlags,
  byRoute,
  correction,
  joinAdvice,
  mapWords,
} from './advice/advice.ts';
export {
  asMessage,
  cause,
  type Detail,
  distinctMessages,
  explained,
  hint,
  type Message,
  reworded,
  type Warning,
  warning,
  withPrefix,
} from './advice/message.ts';
export { detailsOf, ExplainedError, type ExplainedOptions } from './explained-error.ts';
export {
  bare,
  type ShellCommand,
  etcdctl,
  etcdctlAt,
  etcdutl,
  inline,
  kubectl,
  kubectlScriptRunner,
  type PrintedFlags,
  shell,
  systemCommand,
  systemScript,
} from './advice/printed-command.ts';
export { flagWord, isPowerShell, powerShellQuote, shellQuote, shellWord } from './advice/shell-quote.ts';
export { onRelease, type Releasable } from './release.ts';
export { childController, onAbort, sharedSignal } from './signals.ts';
export { Timer } from './waiting/timer.ts';
export { nextTurn, sleep, whenAborted, withinLimits } from './waiting/wait.ts';
export { formatSize, parseSize } from './go/si-size.ts';
export { asError, codeOf, isAggregateError, isError, messageOf, TextError, workError } from './text/text-error.ts';
export { utf8Decode, utf8DecodeStrict, utf8Encode } from './text/utf8.ts';
export { hasRawBytes, rawText, rawTextBytes } from './text/raw-text.ts';
export { PROBE_NAME } from './etcd/probe-name.ts';
export { ignoreUnusedSignals } from './process/unused-signals.ts';
export { compareReleases, seriesOf } from './etcd/releases.ts';
