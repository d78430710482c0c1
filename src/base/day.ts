export const DAY_MS: number = 24 * 3_600_000;
