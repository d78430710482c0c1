/** The part of Bun's foreign function interface that this project uses. */
declare module 'bun:ffi' {
  interface Signature {
    readonly args: readonly ('i32' | 'u32' | 'i64' | 'u64' | 'ptr')[];
    readonly returns: 'i32' | 'u32' | 'i64' | 'ptr';
  }
  export const read: { i32(address: number): number };
  export function dlopen<Functions>(
    library: string,
    functions: Readonly<Record<keyof Functions, Signature>>,
  ): { readonly symbols: Functions };
}
