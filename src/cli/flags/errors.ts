import { quote } from '../../base/index.ts';

/** The command line names a command that does not exist. */
export class UnknownCommandError extends Error {
  override readonly name = 'UnknownCommandError';
  readonly typed: string;

  constructor(typed: string) {
    super(`unknown command ${quote(typed)}`);
    this.typed = typed;
  }
}
