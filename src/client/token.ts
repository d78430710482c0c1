import { Deadline } from '../base/index.ts';
import { GrpcError, StatusCode } from '../protocol/grpc/index.ts';
import type { AuthenticateRequest, AuthenticateResponse, Init } from '../protocol/wire/index.ts';
import type { CallBounds } from './api.ts';
import type { ClientConfig } from './config.ts';
import { boundsError, within } from './pause.ts';
import { mayBeLost } from './retry.ts';
import { hasReason } from './reasons.ts';

export type Authenticate = (request: Init<AuthenticateRequest>, bounds: CallBounds) => Promise<AuthenticateResponse>;

const RENEWAL_TIMEOUT_MS = 30_000;
/**
 * A dummy token that is sent while authentication is disabled. When authentication gets enabled, the server rejects
 * this token, which makes the client sign in. Without any token, the server would instead run the call as the user of
 * the client certificate.
 */
const PLACEHOLDER = 'not-signed-in';

/** The auth token sent with calls: a configured one, one requested for a user, or none. */
export class Token {
  /** The token to send, or an empty string for no token. An expired token stays here until a new token replaces it. */
  value: string;
  readonly #user: ClientConfig['user'];
  readonly #hasCertificate: boolean;
  readonly #authenticate: Authenticate;
  #isPlaceholderRejected = false;
  #renewal: Promise<unknown> | undefined;

  constructor({ user, jwt, tls }: Pick<ClientConfig, 'user' | 'jwt' | 'tls'>, authenticate: Authenticate) {
    this.value = jwt ?? '';
    // Like etcd, ignore a user without a password, and a password without a user: requests are then anonymous.
    this.#user = jwt === undefined && user?.name !== '' && user?.password !== '' ? user : undefined;
    this.#hasCertificate = tls !== undefined && tls.certFile !== '';
    this.#authenticate = authenticate;
  }

  /** Whether there is a user for whom a token can be requested. */
  get isRenewable(): boolean {
    return this.#user !== undefined;
  }

  /** The token that a server issued or the user configured; empty if there is none. */
  get issued(): string {
    return this.value === PLACEHOLDER ? '' : this.value;
  }

  /** Whether this is a simple token, which ends with the index of the log entry that created it. */
  get hasLogIndex(): boolean {
    return this.isRenewable && /^\w+\.\d+$/.test(this.value);
  }

  /** Whether this is a JWT that the client can replace. */
  get isRenewableJwt(): boolean {
    return this.isRenewable && /^[\w-]+\.[\w-]+\.[\w-]+$/.test(this.value);
  }

  /**
   * Whether the client must try to sign in before each call, in order to notice when authentication gets enabled.
   * Normally the client notices that by sending a dummy token, but old servers reject a dummy token even while
   * authentication is disabled.
   */
  get needsSignIn(): boolean {
    return this.#isPlaceholderRejected && this.value === '';
  }

  /** Requests a token. @returns false if authentication is disabled @throws GrpcError */
  async signIn(bounds: CallBounds): Promise<boolean> {
    if (this.#user === undefined) return false;
    try {
      this.value = (await this.#authenticate(this.#user, bounds)).token;
      return true;
    } catch (error) {
      if (!(error instanceof GrpcError) || !hasReason(error.details, 'auth-disabled')) throw error;
      // Old servers reject every token while authentication is disabled, so stop sending the dummy token.
      this.#isPlaceholderRejected ||= this.value === PLACEHOLDER;
      this.value = this.#hasCertificate && !this.#isPlaceholderRejected ? PLACEHOLDER : '';
      return false;
    }
  }

  /** Requests a new token. Concurrent calls share one request; `bounds` limit only this caller's wait for it. */
  async renew(bounds: CallBounds): Promise<void> {
    for (;;) {
      this.#renewal ??= this.signIn({ deadline: Deadline.after(RENEWAL_TIMEOUT_MS) }).finally(() => {
        this.#renewal = undefined;
      });
      try {
        await within(this.#renewal, bounds);
        return;
      } catch (error) {
        if (!(error instanceof GrpcError) || !mayBeLost(error)) throw error;
        if (error.code === StatusCode.DeadlineExceeded && boundsError(bounds) === undefined) continue;
        // The sign-in failed, so the call that needed the token was never sent. Mark the error as unprocessed, even if
        // the server processed the sign-in itself.
        throw new GrpcError(error.code, error.details, { cause: error.cause, unprocessed: true });
      }
    }
  }
}
