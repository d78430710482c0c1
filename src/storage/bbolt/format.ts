/**
 * Constants of bbolt's file format, version 2 (bbolt 1.5.0, internal/common). bbolt
 * writes integers in the machine's byte order. All platforms that etcd supports are
 * little-endian, so this module only supports that.
 */

/** id u64, flags u16, count u16, overflow u32. */
export const PAGE_HEADER_SIZE = 16;
/** Leaf: flags u32, pos u32, ksize u32, vsize u32. Branch: pos u32, ksize u32, pgid u64. */
export const ELEMENT_SIZE = 16;
/** The value of a bucket's name: root pgid u64, sequence u64. If the root is 0, an inline leaf page follows. */
export const BUCKET_HEADER_SIZE = 16;

/** Page types. Exactly one bit is set on a page in use. */
export const PageFlag = { branch: 0x01, leaf: 0x02, meta: 0x04, freelist: 0x10 } as const;

/** The flag of a leaf element that is a bucket. */
export const BUCKET_ELEMENT_FLAG = 0x01;

/** The count field of a page has 16 bits, and 0xffff has a special meaning on freelist pages. */
export const MAX_ELEMENTS = 0xfffe;
/** A freelist page with this count has the actual count in its first u64. */
export const FREELIST_COUNT_OVERFLOW = 0xffff;

export const MAX_KEY_SIZE = 32_768;
export const MAX_VALUE_SIZE = 2 ** 31 - 2;

/** The page sizes with which bbolt 1.x searches for the second meta page, and which this module accepts. */
export const MIN_PAGE_SIZE = 1024;
export const MAX_PAGE_SIZE = 1024 << 14;
/** 16 TiB with 4 KiB pages. The checker allocates two bits per page, so a larger count must be rejected as corrupt. */
export const MAX_PAGE_COUNT = 2 ** 32;
/** bbolt uses the operating system's page size, which is 4 KiB on all common platforms for etcd. */
export const DEFAULT_PAGE_SIZE = 4096;

/**
 * The largest leaf or branch page to read into memory, including its overflow pages. etcd limits requests to 1.5 MiB by
 * default and warns about limits above 10 MiB. A page has at most four such values, so a larger size means corruption.
 */
export const MAX_PAGE_IMAGE_SIZE = 256 * 1024 * 1024;

/** The maximum depth of a tree and of nested buckets. Real databases never reach it, so more means corruption. */
export const MAX_DEPTH = 100;

/** The name of a page type in bbolt's messages. */
export function pageTypeName(flags: number): string {
  if (flags === PageFlag.branch) return 'branch';
  if (flags === PageFlag.leaf) return 'leaf';
  if (flags === PageFlag.meta) return 'meta';
  if (flags === PageFlag.freelist) return 'freelist';
  return `unknown<${flags.toString(16).padStart(2, '0')}>`;
}
