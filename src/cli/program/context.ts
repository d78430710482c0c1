import type { Advice, Detail } from '../../base/index.ts';
import type { CallBounds, Client, ClientConfig } from '../../client/index.ts';
import type { Adviser } from '../io/adviser.ts';
import type { Run } from '../io/run.ts';
import type { Printer } from '../printers/printer.ts';
import type { Settings } from '../connection/index.ts';

/**
 * Client settings that replace the configured ones. For `tls`, `user` and `jwt`, undefined removes
 * the configured value.
 */
export type ConfigChanges = Partial<Omit<ClientConfig, 'tls' | 'user' | 'jwt'>> & {
  readonly [Name in 'tls' | 'user' | 'jwt']?: ClientConfig[Name] | undefined;
};

/** Everything that a running command can use: I/O, settings, the printer and clients. */
export interface Context extends Run {
  readonly settings: Settings;
  /** Prints responses to stdout in the selected output format. */
  readonly print: Printer;
  /**
   * Returns the client for the configured endpoints. The first call creates it; it is closed when
   * the command ends.
   */
  client(): Promise<Client>;
  /**
   * Creates a client for other endpoints or settings, such as one member or a mirror's destination.
   * It is closed when the command ends.
   * @param reword rewrites the client's messages about its settings, e.g. to name the command's own
   * flags
   */
  connect(changes: ConfigChanges, reword?: (text: Advice) => Advice): Promise<Client>;
  /**
   * A single deadline for all requests of a short command. It expires `--command-timeout` after this property is first
   * read.
   */
  readonly bounds: CallBounds;
  /**
   * Returns a new deadline, `--command-timeout` from now, for commands that call several members
   * one after another.
   */
  freshBounds(): CallBounds;
  /** A deadline only if the user set `--command-timeout`, for commands that may take long. */
  readonly explicitBounds: CallBounds;
  /** Writes a message to stderr immediately. */
  report(message: Detail): void;
  /** Writes a message that only matters if the run fails. Without a terminal it is held back until then. */
  inform(message: Detail): void;
  /** Returns a context whose suggested commands have other facts, such as `sudo`. It shares no client with this context. */
  withAdviser(adviser: Adviser): Context;
}
