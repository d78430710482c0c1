import { describe, expect, it } from 'vitest';
import { type ClientConfig, ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../../support/fakes/fake-client.ts';

const refused = new ClientError('rpc', 'context deadline exceeded', {
  explanations: [{ endpoint: 'http://b', cause: 'connection refused' }],
});
const stubs: Readonly<Record<string, Stubs>> = {
  'http://a,http://b': {
    cluster: {
      memberList: {
        members: [
          { ID: 1n, name: 'm1', clientURLs: ['http://a'] },
          { ID: 2n, name: 'm2', clientURLs: ['http://b'] },
        ],
      },
    },
  },
  'http://a': { maintenance: { status: { header: { member_id: 1n }, leader: 1n, dbSize: 20480n } } },
  'http://b': { maintenance: { status: refused } },
};
const status = (...more: string[]) =>
  runCli(['endpoint', 'status', '--endpoints=http://a,http://b', ...more], (config: ClientConfig) =>
    fakeClient(stubs[config.endpoints.join(',')]),
  );

describe('endpoint status', () => {
  it('endpoint status has a row for an endpoint that does not answer', async () => {
    const { out, code } = await status('-w', 'yaml');
    expect(code).toBe(1);
    expect(out).toContain("- Endpoint: http://b\n  Error: 'context deadline exceeded: connection refused'\n");
    expect((await status('-w', 'fields')).out).toContain(
      '"Endpoint" : "http://b"\n"Errors" : [context deadline exceeded: connection refused]\n',
    );
    expect((await status('-w', 'table')).out).toMatch(/│ http:\/\/b │ .*context deadline exceeded: connection refused/);
  });
});

describe('endpoint status --columns', () => {
  const selected = '--columns=name,size,leader,errors';

  it.each([
    ['simple', 'm1, 20 kB, true, \n'],
    [
      'fields',
      '"NAME" : "m1"\n"DB SIZE" : "20 kB"\n"IS LEADER" : "true"\n"ERRORS" : ""\n\n"NAME" : "m2"\n"DB SIZE" : ""\n"IS LEADER" : ""\n"ERRORS" : "context deadline exceeded: connection refused"\n\n',
    ],
    [
      'yaml',
      "- name: m1\n  size: 20 kB\n  leader: 'true'\n  errors: ''\n- name: m2\n  size: ''\n  leader: ''\n  errors: 'context deadline exceeded: connection refused'\n",
    ],
  ])('endpoint status --columns selects the columns in the format %s', async (format, out) => {
    expect(await status(selected, '-w', format)).toMatchObject({ code: 1, out });
  });

  it('endpoint status --columns selects the columns of a table', async () => {
    const { out } = await status(selected, '-w', 'table');
    expect(out).toContain('│ NAME │ DB SIZE │ IS LEADER │');
    expect(out).toMatch(/│ {3}m2 │ +│ +│ context deadline exceeded: connection refused │/);
  });

  it('endpoint status refuses --columns with JSON output, or with an unknown column', async () => {
    expect(await status(selected, '-w', 'json')).toMatchObject({ code: 4, out: '' });
    const run = await status('--columns=nmae');
    expect(run).toMatchObject({ code: 4, out: '' });
    expect(run.err).toMatch(/^Error: no column "nmae": the columns are endpoint, name, id, /);
  });
});
