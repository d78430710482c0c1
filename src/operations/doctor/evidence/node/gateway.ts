/** Works out whether a member serves etcd's JSON gateway, which clients that cannot use gRPC depend on. */
import { supports } from '../../../../protocol/wire/releases.ts';
import { isComplete, isOn, isSet, type MemberSettings } from '../../../../host/machine/facts/index.ts';

export const GATEWAY_FLAG = 'enable-grpc-gateway';

/** With flags or variables, the gateway is on by default. With a configuration file, etcd 3.4 alone leaves it off. */
export const isOffByDefault = (settings: MemberSettings, version: string): boolean =>
  settings.configFile !== undefined &&
  isComplete(settings) &&
  !isSet(settings, GATEWAY_FLAG) &&
  supports(version, 'gatewayFlag') &&
  !supports(version, 'gatewayWithConfigFile');

/** @param versions the etcd versions that the member may have; the list is empty if no member has answered */
export const hasGateway = (settings: MemberSettings, versions: readonly string[]): boolean =>
  isSet(settings, GATEWAY_FLAG)
    ? isOn(settings, GATEWAY_FLAG)
    : !versions.some((version) => isOffByDefault(settings, version));
