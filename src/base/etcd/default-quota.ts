/** The quota of a member whose --quota-backend-bytes is 0 or not set. */
export const DEFAULT_QUOTA_BYTES: number = 2 * 1024 ** 3;
