import { expect, it } from 'vitest';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { userNameOf } from '../../../../src/cli/program/user-name.ts';

const user = { name: 'app', password: 'pw' };

it.each([
  [{ user }, 'app'],
  [{ user, jwt: 'token' }, 'app'],
  [{ jwt: 'token' }, undefined],
  [{}, undefined],
])('a client with %j has the user name %s', async (settings, name) => {
  expect(await userNameOf({ ...defaultSettings.client, ...settings })).toBe(name);
});
