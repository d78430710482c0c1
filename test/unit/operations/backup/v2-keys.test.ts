import { expect, it, vi } from 'vitest';
import { v2KeysWarnings } from '../../../../src/operations/backup/v2-keys.ts';
import { warningOf } from '../../../support/advice.ts';

type Answer = { readonly status: number; readonly text: string } | Error;

const status = (code: number): Answer => ({ status: code, text: '' });
const endlessDirectories: Answer = { status: 200, text: '{"node":{"nodes":[{"key":"/a","dir":true}]}}' };

it.each<[string | undefined, Answer, string | undefined, number]>([
  ['3.3.15', status(404), undefined, 1],
  ['3.3.15', { status: 200, text: '{"node":{"dir":true}}' }, undefined, 1],
  ['3.3.15', new Error('timed out'), 'could not check for keys of the v2 API: timed out', 1],
  ['3.3.15', status(502), 'HTTP status 502', 1],
  ['3.5.30', new Error('timed out'), undefined, 1],
  ['3.5.30', status(401), 'the v2 API asks for a login', 1],
  ['3.5.30', endlessDirectories, 'the cluster has v2 directories, such as "/a"', 20],
  ['3.6.0', endlessDirectories, undefined, 0],
  [undefined, status(404), undefined, 1],
  [undefined, status(401), 'the v2 API asks for a login', 1],
])('a backup of etcd %s whose v2 API answers %j has the warning %j', async (version, answer, warning, requests) => {
  const page = vi.fn(() => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer)));
  const warnings = await v2KeysWarnings({ inspector: { page }, endpoint: 'm1:2379', version, timeoutMs: 1 });
  expect(warnings).toEqual(warning === undefined ? [] : [warningOf(expect.stringContaining(warning))]);
  expect(page).toHaveBeenCalledTimes(requests);
});
