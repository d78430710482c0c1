import { expect, it } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';

const header = { member_id: 1n };

it.each([
  ['its own', 1n],
  ["another member's", 2n],
])('endpoint health fails for a member during %s NOSPACE alarm, which stops all writes', async (_, memberID) => {
  const alarm = { header, alarms: [{ memberID, alarm: 1 as const }] };
  const run = await runCli(['endpoint', 'health'], fakeClient({ kv: { range: { header } }, maintenance: { alarm } }));
  expect(run).toMatchObject({ code: 1, err: expect.stringContaining('Active Alarm(s): NOSPACE') });
});
