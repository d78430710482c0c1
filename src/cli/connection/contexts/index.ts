/** contexts/: the stored contexts and their files. */
export { loginOfVariables, readsLocal } from './login.ts';
export { type Destination, outsideOf } from './admit.ts';
export { declinesContexts, hasSelectingVariable, readingContexts } from './choose.ts';
export { completed } from './context-file.ts';
export { type ContextEntry, readAnyEntry, readEntry } from './entry.ts';
export { ContextStore } from './store.ts';
