import { up } from '../facts.ts';
import { describeCause } from './describe-cause.ts';
import { cluster, fails, warns } from './scenes.ts';

const running = (...versions: string[]) => cluster(versions.map((version, at) => up(at + 1, { version })));
const downgrade = (enabled: boolean) =>
  cluster([up(1, { downgradeInfo: { enabled, targetVersion: '3.6.0' } }), up(2, { version: '3.6.18' })]);

describeCause('versions-differ', {
  reports: {
    'members that are one minor version apart': [running('3.7.5', '3.6.18'), warns()],
    'members that are two minor versions apart': [running('3.7.5', '3.5.37'), fails()],
  },
  ignores: {
    'different patch releases': running('3.7.5', '3.7.0'),
    'the versions during a downgrade': downgrade(true),
  },
});

describeCause('downgrade-in-progress', {
  reports: { 'an enabled downgrade': [downgrade(true), warns(undefined, { target_version: '3.6.0' })] },
  ignores: { 'a downgrade that was cancelled': downgrade(false) },
});

describeCause('release-data-fault', {
  reports: { 'etcd 3.5.2': [running('3.5.37', '3.5.2'), { ...warns('m2', { version: '3.5.2' }), isAdvice: true }] },
  ignores: { 'a late release of the same series': running('3.5.37') },
});
