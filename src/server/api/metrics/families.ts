import type { Family } from '../../metrics/index.ts';

/** A metric that can go up and down. */
export const gauge = (name: string, help: string, value: number | bigint): Family => single('gauge', name, help, value);

/** A metric that only increases. */
export const counter = (name: string, help: string, value: number | bigint): Family =>
  single('counter', name, help, value);

/** A metric whose information is in its labels; its value is always 1. */
export const labelled = (name: string, help: string, labels: Readonly<Record<string, string>>): Family => ({
  name,
  type: 'gauge',
  help,
  samples: [{ labels, value: 1 }],
});

const single = (type: Family['type'], name: string, help: string, value: number | bigint): Family => ({
  name,
  type,
  help,
  samples: [{ value }],
});
