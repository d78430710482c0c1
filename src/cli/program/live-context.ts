import { type Advice, Deadline, type Detail, explained, reworded, warning } from '../../base/index.ts';
import type { CallBounds, Client, ClientConfig, ClientDeps, Explanation } from '../../client/index.ts';
import type { ConfigChanges, Context } from './context.ts';
import type { Adviser } from '../io/adviser.ts';
import type { Io } from '../io/io.ts';
import type { Reporter } from '../io/reporter.ts';
import { type Run, withAdviser } from '../io/run.ts';
import type { Printer } from '../printers/printer.ts';
import type { Settings } from '../connection/index.ts';

/** Creates a client. Tests replace it with a fake. */
export type OpenClient = (config: ClientConfig, notices: ClientNotices) => Promise<Client>;

/** Callbacks for messages from the client that are not responses. */
export interface ClientNotices {
  warn(text: string): void;
  /** Only set with --debug. */
  debug?(text: string): void;
  /** Only set with --debug. */
  trace?(text: string): void;
  /** Only set for commands that retry while the server is unreachable. Called again whenever the causes change. */
  onRetry?(explanations: readonly Explanation[]): void;
  readonly suggestion?: NonNullable<ClientDeps['suggestion']>;
}

export const openRealClient: OpenClient = async (config, notices) => {
  const { openClient } = await import('../../client/index.ts');
  return openClient(config, notices);
};

async function emptyEntryError(): Promise<Error> {
  const { ClientError } = await import('../../client/index.ts');
  const cause = 'the list of endpoints has an empty entry';
  const hint = 'a variable in --endpoints (ETCDCTL_ENDPOINTS) may be unset, or the list has an extra comma';
  return new ClientError('construction', 'etcdclient: no available endpoints', { explanations: [{ cause, hint }] });
}

/** The context for a real cluster. `close` closes all clients that the command opened. */
export class LiveContext implements Context {
  readonly io: Io;
  readonly adviser: Adviser;
  readonly reporter: Reporter;
  readonly isGoLine: boolean;
  readonly promptsOnStdout: boolean;
  readonly replaces: Run['replaces'];
  readonly matchedRelease: Run['matchedRelease'];
  readonly identity: Run['identity'];
  readonly settings: Settings;
  readonly print: Printer;
  readonly #openClient: OpenClient;
  readonly #waits: boolean;
  readonly #opened: Client[] = [];
  /**
   * Maps each retry warning to the connection that reported it first, so that other connections to that endpoint do not
   * repeat it.
   */
  readonly #reporters = new Map<string, object>();
  #bounds: CallBounds | undefined;
  #client: Promise<Client> | undefined;

  /** @param waits see Command.waits */
  constructor(run: Run, settings: Settings, print: Printer, openClient: OpenClient = openRealClient, waits = false) {
    this.io = run.io;
    this.adviser = run.adviser;
    this.reporter = run.reporter;
    this.isGoLine = run.isGoLine;
    this.promptsOnStdout = run.promptsOnStdout;
    this.replaces = run.replaces;
    this.matchedRelease = run.matchedRelease;
    this.identity = run.identity;
    this.settings = settings;
    this.print = print;
    this.#openClient = openClient;
    this.#waits = waits;
  }

  /**
   * The deadline starts at the first use, so time spent on reading stdin or on prompts before that
   * does not count.
   */
  get bounds(): CallBounds {
    this.#bounds ??= this.freshBounds();
    return this.#bounds;
  }

  get explicitBounds(): CallBounds {
    return this.settings.hasExplicitTimeout ? this.bounds : {};
  }

  client(): Promise<Client> {
    this.#client ??= this.connect({});
    return this.#client;
  }

  async connect(changes: ConfigChanges, reword = (text: Advice) => text): Promise<Client> {
    if (changes.endpoints?.length === 1 && changes.endpoints[0] === '') throw await emptyEntryError();
    const isOneOfSeveral = changes.endpoints?.length === 1 && this.settings.client.endpoints.length > 1;
    const { suggestion, client: configured } = this.settings;
    const isConfigured = changes.endpoints?.every((url) => configured.endpoints.includes(url)) ?? true;
    const notices: ClientNotices = {
      ...(suggestion && isConfigured && { suggestion }),
      warn: (text) => this.inform(warning`${reword(text)}`),
      ...(this.#waits && {
        onRetry: (explanations) => void this.#reportRetry(explanations, notices, isOneOfSeveral, reword),
      }),
    };
    if (this.settings.debug) {
      const { debugLog } = await import('./debug-log.ts');
      Object.assign(notices, debugLog(this));
    }
    const client = await this.#openClient(changedConfig(this.settings.client, changes), notices);
    // A mirror opens and closes clients for as long as an outage lasts, so keep them only if `close` will be called.
    if (this.io.endsWithCommand !== true) this.#opened.push(client);
    // The start of kubectl, which may include a login, does not count against --command-timeout.
    if (this.settings.route !== undefined) this.#bounds = undefined;
    return client;
  }

  async #reportRetry(
    explanations: readonly Explanation[],
    reporter: object,
    isOneOfSeveral: boolean,
    reword: (text: Advice) => Advice,
  ): Promise<void> {
    const { explanationLines } = await import('../../client/index.ts');
    const isReached = explanations.every(({ endpoint }) => endpoint === undefined);
    const unreachable = isOneOfSeveral ? 'an endpoint cannot be reached' : 'no endpoint can be reached';
    const what = isReached ? 'no leader can be reached' : unreachable;
    const message = reworded(explained(warning`${what}, still trying`, explanationLines(explanations)), reword);
    const key = JSON.stringify(message);
    if (this.#reporters.getOrInsert(key, reporter) === reporter) this.report(message);
  }

  freshBounds(): CallBounds {
    return { deadline: Deadline.after(this.settings.commandTimeoutMs) };
  }

  report(message: Detail): void {
    this.reporter.report(message);
  }

  inform(message: Detail): void {
    this.reporter.inform(message);
  }

  withAdviser(adviser: Adviser): Context {
    return new LiveContext(withAdviser<Run>(this, adviser), this.settings, this.print, this.#openClient, this.#waits);
  }

  close(): void {
    for (const client of this.#opened) client.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

function changedConfig(config: ClientConfig, changes: ConfigChanges): ClientConfig {
  const { tls, user, jwt, ...rest } = { ...config, ...changes };
  return { ...rest, ...(tls && { tls }), ...(user && { user }), ...(jwt !== undefined && { jwt }) };
}
