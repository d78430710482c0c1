import type { Family } from '../../metrics/index.ts';
import { GATES, type GateValues } from '../flags/gates.ts';

/** Returns etcd's metric for the state of the feature gates. */
export function gateFamily(gates: GateValues): Family {
  const samples = Object.entries(gates).map(([name, isOn]) => {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the values have the names of GATES
    const { stage } = GATES[name as keyof GateValues];
    return { labels: { name, stage: stage.toUpperCase() }, value: Number(isOn) };
  });
  return { name: 'etcd_server_feature_enabled', type: 'gauge', help: 'Whether a feature is enabled.', samples };
}
