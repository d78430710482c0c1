/** The member cannot be started with these options. The message says why and which option to change. */
export class MemberStartError extends Error {
  override readonly name = 'MemberStartError';
  /** `peerUrls`: the member does not advertise the peer URLs that the initial cluster has for it. */
  readonly code: 'peerUrls' | undefined;

  constructor(message: string, code?: 'peerUrls') {
    super(message);
    this.code = code;
  }
}

/** The reason that `whenEnded` resolves with after the member was removed from its cluster. */
export class MemberRemovedError extends Error {
  override readonly name = 'MemberRemovedError';

  constructor() {
    super('the member has been permanently removed from the cluster');
  }
}
