import { expect, it } from 'vitest';
import { OperationError as InternalError } from '../../../src/base/operation-error.ts';
import { codeOf, detailsOf, FileError, ifReadable, messageOf, onRelease, workError } from '../../../src/base/index.ts';
import { withCluster } from '../../../src/library/operations/access.ts';
import { OperationError } from '../../../src/library/operations/errors.ts';

const closeFails = (): Disposable =>
  onRelease(() => {
    throw new FileError('close', '/a', 'EIO', 'input/output error');
  });

function failWithTwoReleases(error: Error): never {
  using _first = closeFails();
  using _second = closeFails();
  throw error;
}

const full = new FileError('write', '/a', 'ENOSPC', 'no space left on device');

it("if the work and its releases fail, the message, the code and the hints are the work's", async () => {
  const thrown: unknown = await Promise.try(failWithTwoReleases, full).catch((error: unknown) => error);
  expect(thrown).toBeInstanceOf(SuppressedError);
  expect(workError(thrown)).toBe(full);
  expect([messageOf(thrown), codeOf(thrown), detailsOf(thrown)]).toEqual([full.message, 'ENOSPC', full.details]);
});

it("ifReadable judges the work's error, and not a failed release", () => {
  const read = (): never => failWithTwoReleases(full);
  expect(ifReadable(read, ({ code }) => code === 'ENOSPC')).toBeUndefined();
  expect(() => ifReadable(read, ({ code }) => code === 'EIO')).toThrow(full);
});

it("if an operation and a release fail, the library's caller gets the documented class", async () => {
  const running = withCluster({ endpoints: ['127.0.0.1:1'] }, {}, async () =>
    failWithTwoReleases(new InternalError('no-space', 'the disk is full')),
  );
  await expect(running).rejects.toBeInstanceOf(OperationError);
  await expect(running).rejects.toMatchObject({ reason: 'no-space', message: 'the disk is full' });
});
