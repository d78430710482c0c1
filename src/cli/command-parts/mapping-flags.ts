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
      `${scope}turn each nested setting into its own key, such as /db/host (default: store a nested map as one JSON value)`,
    ),
  }) as const;
