/** A structured log event. The code that prints it chooses the format. */
export interface LogEvent {
  /** The severity. */
  readonly level: 'debug' | 'info' | 'warn' | 'error' | 'fatal';
  /** What has happened. The details are in `fields`. */
  readonly message: string;
  /** The fields are printed in the order of this object's properties. */
  readonly fields: Readonly<Record<string, LogValue>>;
  /** The module that logs the event, such as `member`. */
  readonly caller?: string;
}

/** The value of a field of a log event. */
export type LogValue = string | number | bigint | boolean | readonly string[];

/** A function that receives log events. */
export type LogSink = (event: LogEvent) => void;

/** Returns a sink that sets `caller` on the events of one module. */
export const logOf =
  (caller: string, log: LogSink): LogSink =>
  (event) =>
    log(event.caller === undefined ? { ...event, caller } : event);
