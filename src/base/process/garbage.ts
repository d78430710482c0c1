/**
 * Asks the runtime to collect garbage, at a point where large buffers have just become unused. It has an effect only
 * where the runtime offers `gc`, as the standalone executable does. Bun frees such buffers late on a machine with much
 * memory, and Node.js frees them soon enough by itself.
 */
export const collectGarbage = (): void => globalThis.gc?.();
