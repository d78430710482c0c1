/** contexts/: the stored contexts and their files. */
export { outsideOf } from './admit.ts';
export { declinesContexts, readingContexts } from './choose.ts';
export { completed } from './context-file.ts';
export { type ContextEntry, readAnyEntry, readEntry } from './entry.ts';
export { ContextStore } from './store.ts';
