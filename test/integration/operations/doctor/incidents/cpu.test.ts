/** `doctor` finds the pauses of a member by timing its answers, so this incident needs a machine that is otherwise idle. */
import { describeIncidents } from './incident.ts';
import { metricOf, restart, throttle, times, withClient } from './load.ts';
import { endpointsOf } from './scene.ts';
import { needsWholeMachine } from '../../../../support/budget/share.ts';

// `doctor` times the answers of a member that the test pauses.
needsWholeMachine();

const KEY = Buffer.from('a');

describeIncidents('stalls', [
  {
    cause: 'too little CPU',
    code: 'cpu-starved',
    build: async (scene) => {
      const host = await scene.one();
      void throttle(host);
      await withClient(host, async ({ kv }) => {
        while ((await metricOf(host, 'etcd_server_slow_apply_total')) < 10)
          await times(200, (turn) => (turn % 2 === 0 ? kv.put({ key: KEY }) : kv.range({ key: KEY })));
      });
      return [endpointsOf(host), '--only=load'];
    },
    // The throttling ends with the process, and the restart resets its counters.
    cure: (scene) => restart(scene.host(1)),
  },
]);
