import { existsSync } from 'node:fs';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const ofFile = temporaryFolder('file-');
let ofTest = '';
const expectToExist = (...expected: boolean[]) => expect([ofFile, ofTest].map(existsSync)).toEqual(expected);

it("a test's temporary folder outlasts the test's hooks, and is removed before the folder of the file", () => {
  onTestFinished(() => expectToExist(true, true));
  ofTest = temporaryFolder('test-');
});

afterAll(() => expectToExist(true, false));
