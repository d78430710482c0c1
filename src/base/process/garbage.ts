/**
 * Asks the runtime to collect garbage, at a point where large buffers have just become unused. It has an effect only
 * where the runtime offers `gc`, as the standalone executable does. Node.js frees such buffers soon enough by itself.
 */
export const collectGarbage = (): void => globalThis.gc?.();
