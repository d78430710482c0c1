/** Kubernetes' objects. The detectors need Kubernetes' schema, so they are loaded only for the check `objects`. */
import { ClientError } from '../../../../client/index.ts';
import { type Detections, type Detector, failure, warning } from '../../cause.ts';
import type { Survey } from '../../evidence/objects.ts';

const unreadable = () => import('./unreadable.ts');
const namespaces = () => import('./namespaces.ts');

const inObjects =
  (describe: (survey: Survey, now: Date) => Promise<Detections>): Detector =>
  async (facts) => {
    const survey = await facts.objects();
    return survey !== undefined && !(survey instanceof ClientError) && describe(survey, facts.now);
  };

export const encryptionKeyMissing = failure('encryption-key-missing', {
  summary: 'Objects are stored with a provider or a key that the encryption configuration lacks.',
  explains: ['namespace-stuck'],
  objects: inObjects(async (survey) => (await unreadable()).missingKeys(survey)),
});

export const encryptionKeyWrong = failure('encryption-key-wrong', {
  summary: 'A key of the encryption configuration does not decrypt the objects that are stored under its name.',
  explains: ['namespace-stuck'],
  objects: inObjects(async (survey) => (await unreadable()).wrongKeys(survey)),
});

export const objectDamaged = failure('object-damaged', {
  summary: 'A value is damaged, so the API server cannot list its resource.',
  explains: ['namespace-stuck'],
  objects: inObjects(async (survey, now) => (await unreadable()).damagedObjects(survey, now)),
});

export const objectNotDecoded = warning('object-not-decoded', {
  summary: 'etcdctl cannot decode an object, but the API server may be able to.',
  objects: inObjects(async (survey) => (await unreadable()).undecodedObjects(survey)),
});

export const namespaceStuck = warning('namespace-stuck', {
  summary: 'A namespace has been terminating for more than five minutes.',
  objects: inObjects(async (survey, now) =>
    (await namespaces()).terminatingNamespaces(survey, now).filter(({ isStuck }) => isStuck),
  ),
});

export const objectsWithoutNamespace = warning('objects-without-namespace', {
  summary: 'etcd has objects in a namespace that does not exist.',
  objects: inObjects(async (survey) => (await namespaces()).missingNamespaces(survey)),
});
