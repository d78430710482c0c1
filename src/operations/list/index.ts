/** list/: lists the levels of the key space, without reading values or the keys below the listed prefixes. */
export { listInParts } from './in-parts.ts';
export { type ListEntry, listKeys, type ListOptions } from './list-keys.ts';
export { listKubernetes } from './kubernetes.ts';
export { listTree, type TreeEntry, treeOf } from './tree.ts';
