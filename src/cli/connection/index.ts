/**
 * connection/: answers which cluster a command talks to, and with which credentials. The sources are flags, variables,
 * contexts, the member on this node and kubectl. Every command loads this file, so it exports only what is cheap to load.
 * Each subfolder has an index.ts of its own for the rest.
 */
export { chooseContext, configFolder, hasTargetVariable, replacedContext } from './contexts/choose.ts';
export {
  accessFlags,
  type Addressed,
  addressesOf,
  type Connection,
  connectionFlags,
  type FileContents,
  fileFlags,
  isInCluster,
  kubeFlags,
  type StoredContext,
  targetFlags,
  withoutOverridden,
  secretFlags,
} from './contexts/connection.ts';
export { readCredentials } from './credentials.ts';
export { addedUp, distinctEndpoints, type EndpointList, narrowed, onlyEndpoints } from './endpoint-lists.ts';
export { expandHome, homeDirectory, readEnvironment, variableName } from './environment.ts';
export { clusterFlag, connectionSpecs, endpointList, globalFlags, type GlobalValues, localSpecs } from './globals.ts';
export { hostsOf, includesEndpoint, shownEndpoint, tcpAddressOf } from './hosts.ts';
export { printedConnection } from './printed-connection.ts';
export {
  defaultSettings,
  formatOf,
  isDocument,
  type Settings,
  type SettingsSource,
  UNSUPPORTED_FORMAT,
} from './settings.ts';
export type { TargetTraits } from './target-traits.ts';

/** Loads the code that merges the sources into `Settings`. Offline commands do not need it. */
export const loadResolver = (): Promise<typeof import('./resolve-settings.ts')> => import('./resolve-settings.ts');
