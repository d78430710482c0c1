/** A manifest may spell out `--force-new-cluster=false`, so the value of a switch has to decide, and not its presence. */
import { expect, it } from 'vitest';
import { messageOf } from '../../../../src/base/index.ts';
import { GATES } from '../../../../src/server/process/flags/gates.ts';
import { everyFlag, FLAGS } from '../../../../src/server/process/flags/table.ts';
import { configureWith, type Given, sourcesOf } from './setting-sources.ts';

const WITH_TLS: Given = {
  'listen-client-urls': 'https://127.0.0.1:1',
  'advertise-client-urls': 'https://127.0.0.1:1',
  'listen-peer-urls': 'https://127.0.0.1:2',
  'cert-file': 'server.crt',
  'key-file': 'server.key',
  'peer-cert-file': 'peer.crt',
  'peer-key-file': 'peer.key',
};

/** The settings, or the refusal, for a configuration file, for flags and for variables. */
const outcomesOf = (given: Given): unknown[] =>
  sourcesOf(given).map((source) => {
    try {
      return source().settings;
    } catch (error) {
      return messageOf(error);
    }
  });

const isSwitch = ({ kind }: { kind: string }): boolean => kind === 'switch';

// The former flag of a feature gate has no default of its own, and this gate is on.
const switches = [...everyFlag()].filter((flag) => isSwitch(flag) && !flag.name.endsWith('with-shared-buffer'));

it.each(switches)('--$name=$initial gives the same settings as no flag', (flag) => {
  for (const others of [{}, WITH_TLS])
    expect(outcomesOf({ ...others, [flag.name]: flag.initial === 'true' })).toEqual(outcomesOf(others));
});

it.each(FLAGS.filter((flag) => isSwitch(flag) && flag.support === 'honoured'))(
  '--$name changes the settings from each source, unless it is $initial',
  ({ name, initial }) => {
    const usual = outcomesOf(WITH_TLS);
    expect(usual).toEqual([expect.any(Object), expect.any(Object), expect.any(Object)]);
    for (const [at, outcome] of outcomesOf({ ...WITH_TLS, [name]: initial !== 'true' }).entries())
      expect(outcome).not.toEqual(usual[at]);
  },
);

it.each(Object.entries(GATES))('the feature gate %s with its default value changes no setting', (name, { initial }) => {
  expect(configureWith([`--feature-gates=${name}=${initial}`]).settings).toEqual(configureWith([]).settings);
});
