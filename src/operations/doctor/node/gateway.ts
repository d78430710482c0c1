/** Works out whether a member serves etcd's JSON gateway, which clients that cannot use gRPC depend on. */
import { supports } from '../../../protocol/wire/releases.ts';
import type { Finding } from '../report.ts';
import { inTurn } from './joining.ts';
import type { MemberSettings } from './local-node.ts';
import { isOn } from './settings.ts';
import type { Situation } from './situation.ts';

const FLAG = 'enable-grpc-gateway';

/** With flags or variables, the gateway is on by default. With a configuration file, etcd 3.4 alone leaves it off. */
const isOffByDefault = ({ configFile, flags, isComplete }: MemberSettings, version: string): boolean =>
  configFile !== undefined &&
  isComplete &&
  !flags.has(FLAG) &&
  supports(version, 'gatewayFlag') &&
  !supports(version, 'gatewayWithConfigFile');

/** @param versions the etcd versions that the member may have; the list is empty if no member has answered */
export const hasGateway = (settings: MemberSettings, versions: readonly string[]): boolean =>
  settings.flags.has(FLAG) ? isOn(settings, FLAG) : !versions.some((version) => isOffByDefault(settings, version));

/** Reports a gateway that is off although nobody has turned it off. */
export function gatewayFindings({ node, settings, own }: Situation): Finding[] {
  if (own === undefined || !isOffByDefault(settings, own.status.version)) return [];
  return [
    {
      level: 'warn',
      code: 'gateway-off',
      text: `etcd 3.4 turns its JSON gateway off because ${settings.configFile} does not set ${FLAG}, so HTTP requests to /v3/ get "404 page not found"`,
      fix: `if a client uses the gateway, ${inTurn(node.advice.change({ [FLAG]: 'true' }), node.advice.restart)}`,
    },
  ];
}
