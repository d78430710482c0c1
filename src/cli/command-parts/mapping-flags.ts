import { bool, singleString } from '../flags/index.ts';

/** The flags that say which keys a file stands for, in `import` and `sandbox --data`. */
export const mappingFlags = (scope = '') =>
  ({
    fromPrefix: singleString(`${scope}take only the keys with this prefix`, { completes: 'nothing', empty: 'ignored' }),
    toPrefix: singleString(`${scope}replace --from-prefix with this prefix (default: keep the prefix)`, {
      completes: 'keys',
      empty: 'meaningful',
    }),
    flatten: bool(
      false,
      `${scope}make a key of each leaf of nested YAML or JSON, such as /db/host (default: one value in JSON)`,
    ),
  }) as const;
