/**
 * bbolt/: reads and writes etcd's database files (bbolt, format version 2). It can read a file page by page with a few
 * megabytes of memory, check it by bbolt's rules, write a new file in one pass, and change keys with copy-on-write.
 * Whatever a file contains, reading it ends with a result or a `BboltError`.
 *
 * File access is synchronous. Long operations are generators that yield after some pages; `runSteps` runs them without
 * blocking the event loop for long. This module does not lock files.
 */
export { Bucket, type BucketHeader, decodeBucketHeader } from './bucket.ts';
export { BulkPlan, BulkStream } from './bulk-stream.ts';
export { BulkWriter, type BulkWriterOptions } from './bulk-writer.ts';
export { type BucketVisitor, Checker } from './checker.ts';
export type { Cursor } from './cursor.ts';
export { DamagedFile, isPageHeader, type TreePart } from './damaged-file.ts';
export { Database, openDatabase } from './database.ts';
export { copyCompacted } from './defragment.ts';
export { BboltError, type BboltFault } from './errors.ts';
export { decodeMeta, META_PAGE_BYTES } from './meta.ts';
export type { Page } from './page.ts';
export { PageSet } from './page-set.ts';
export { PageSource } from './page-source.ts';
export { Problems } from './problems.ts';
export { StepCounter, runSteps, type StepOptions } from './steps.ts';
export { update, updateFile } from './update.ts';
export { Updater } from './updater.ts';
export type { WriteBucket } from './write-bucket.ts';
