import { ExplainedError } from '../../base/index.ts';
import { type Explanation, explanationLines } from '../errors.ts';

/** A failure of the v2 client. `message` is Go's text where Go has one, and the explanations are printed after it. */
export class V2Error extends ExplainedError {
  readonly explanations: readonly Explanation[];

  constructor(message: string, explanations: readonly Explanation[] = []) {
    super(message, { details: explanationLines(explanations) });
    this.explanations = explanations;
  }
}

/** How far a request came: to no connection, to a failed TLS handshake, or possibly to the server. */
export type Progress = 'unconnected' | 'connected' | 'sent';

/** One endpoint gave no complete answer. */
export class EndpointFailure extends V2Error {
  readonly progress: Progress;

  constructor(progress: Progress, message: string, explanations: readonly Explanation[] = []) {
    super(message, explanations);
    this.progress = progress;
  }
}

/** The total timeout has passed. */
export class TimedOut extends V2Error {}

/** All endpoints that were tried have failed. */
export class Unavailable extends V2Error {
  /** The list of the failures that Go prints once more after the message. */
  readonly detail: string;
  /** Whether no endpoint accepted a connection. */
  readonly isUnreachable: boolean;
  readonly lastMessage: string;

  constructor(failures: readonly EndpointFailure[], more: readonly Explanation[] = []) {
    const lines = failures.map(({ message }, at) => `error #${at}: ${message}\n`);
    super(['client: etcd cluster is unavailable or misconfigured', ...lines].join('; '), [
      ...failures.flatMap(({ explanations }) => explanations),
      ...more,
    ]);
    this.detail = lines.join('');
    this.lastMessage = failures.at(-1)?.message ?? '';
    this.isUnreachable = failures.every(({ progress }) => progress === 'unconnected');
  }
}

/** The server does not know the paths of the v2 API. */
export class NoV2Api extends V2Error {
  constructor(message: string, endpoint: string) {
    const hint =
      'set ETCDCTL_API=3 for the v3 API. etcd 3.4 and 3.5 serve v2 only with --enable-v2, and 3.6 has removed it';
    super(message, [{ endpoint, cause: 'the server has no v2 API', hint }]);
  }
}
