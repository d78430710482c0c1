/** kubectl/: finds etcd's pods, and reaches their ports and files through kubectl. */
export { readCertificates, readSource, suggestedFiles } from './certificates.ts';
export { KubectlError, routeError } from './errors.ts';
export { getJson } from './find-pods.ts';
export { Kubectl } from './kubectl.ts';
export type { Pod, Pods } from './pod.ts';
export { imagesOnNode, readFromNode } from './reader-pod.ts';
export { locate } from './route.ts';
export { targetOf } from './target.ts';
