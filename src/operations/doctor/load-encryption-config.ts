import type { EncryptionConfig } from '../../ecosystem/kubernetes/index.ts';

/**
 * Parses an EncryptionConfiguration. The Kubernetes code is loaded lazily, because few runs need it. @throws TextError
 */
export const loadEncryptionConfig = async (bytes: Uint8Array): Promise<EncryptionConfig> =>
  (await import('../../ecosystem/kubernetes/index.ts')).parseEncryptionConfig(bytes);
