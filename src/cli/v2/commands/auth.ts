/** The commands `user`, `role` and `auth`. */
import { isDeepStrictEqual } from 'node:util';
import { trimSpace } from '../../../base/go/space.ts';
import { canonicalPath, rolesApi, setAuth, usersApi, type V2Client } from '../../../client/v2/index.ts';
import { CliError } from '../../errors/errors.ts';
import { bool, type FlagSpecs, type FlagValues, string, stringSlice } from '../../flags/index.ts';
import { checkedPassword } from '../../command-parts/root-password.ts';
import { askPassword } from '../../io/password.ts';
import { type Call, checkCount, v2Command, type V2Commands, V2Exit } from '../command.ts';

const MISSING_NAME = { user: 'Please provide a username', role: 'Please provide a role name' };
const PASSWORD_PROMPT = 'New password: ';

const refusal = (message: string): CliError => new CliError(V2Exit.Failure, message);

interface Definition<Specs extends FlagSpecs> {
  /** The kind of name that is the command's one argument. Without it, the command takes no argument. */
  readonly takes?: keyof typeof MISSING_NAME;
  readonly changes: boolean;
  readonly flags: Specs;
  readonly check?: (flags: FlagValues<Specs>) => void;
}

/** @param act returns the lines to print */
const define = <const Specs extends FlagSpecs>(
  summary: string,
  { takes, changes, flags, check }: Definition<Specs>,
  act: (client: V2Client, name: string, call: Call<FlagValues<Specs>>) => Promise<readonly string[]>,
) =>
  v2Command({
    summary,
    usage: takes ? `<${takes}>` : '',
    flags,
    run(call) {
      check?.(call.flags);
      checkCount(call, takes ? 1 : 0, takes && MISSING_NAME[takes]);
      return call.connect({ changes }, async (client) => {
        for (const line of await act(client, call.args[0] ?? '', call)) call.print(line);
      });
    },
  });

const reads = { changes: false, flags: {} };
const writes = { changes: true, flags: {} };

/** Go does not split the value at commas. */
const roleFlags = {
  roles: {
    ...stringSlice([], 'a role; repeat the flag for several roles'),
    parse: (text: string): readonly string[] => [text],
  },
};

function checkRoles({ roles }: FlagValues<typeof roleFlags>): void {
  if (roles.length === 0) throw refusal('No roles specified; please use `--roles`');
}

const changeRoles = (summary: string, verb: 'grant' | 'revoke') =>
  define(
    summary,
    { takes: 'user', changes: true, flags: roleFlags, check: checkRoles },
    async (client, name, { flags }) => {
      await usersApi(client).update(name, { [verb]: flags.roles });
      return [`User ${name} updated`];
    },
  );

const permissionFlags = {
  path: string('', 'a key, or a prefix that ends with *'),
  read: bool(false, 'the permission to read'),
  write: bool(false, 'the permission to write'),
  readwrite: bool(false, 'both permissions', { short: 'rw' }),
};

function checkPermission({ path, read, write, readwrite }: FlagValues<typeof permissionFlags>): void {
  if (path === '') throw refusal('No path specified; please use `--path`');
  if (canonicalPath(path) !== path) throw refusal(`Not canonical path; please use \`--path=${canonicalPath(path)}\``);
  if ([read, write, readwrite].filter(Boolean).length !== 1)
    throw refusal('Please specify exactly one of --read, --write or --readwrite');
}

const changePermission = (summary: string, verb: 'grant' | 'revoke', done: string) =>
  define(
    summary,
    { takes: 'role', changes: true, flags: permissionFlags, check: checkPermission },
    async (client, name, { flags }) => {
      const kv = { read: flags.write ? null : [flags.path], write: flags.read ? null : [flags.path] };
      const before = await rolesApi(client).get(name);
      const after = await rolesApi(client).update(name, { [verb]: { kv } });
      // Go prints both sentences on one line.
      return [`${isDeepStrictEqual(before, after) ? `Role unchanged; already ${done}` : ''}Role ${name} updated`];
    },
  );

export const authCommands: V2Commands = {
  'user add': define(
    'Add a user, given as NAME or NAME:PASSWORD',
    { ...writes, takes: 'user' },
    async (client, login, context) => {
      const [name = '', ...rest] = login.split(':');
      const password = rest.length > 0 ? rest.join(':') : trimSpace(await askPassword(context, PASSWORD_PROMPT));
      await usersApi(client).add(name, { password: checkedPassword(name, password) });
      return [`User ${name} created`];
    },
  ),
  'user get': define('Show the roles of a user', { ...reads, takes: 'user' }, async (client, wanted) => {
    const { name, roles } = await usersApi(client).get(wanted);
    // Go prints one more space for each role, and scripts may count fields.
    return [`User: ${name}`, `Roles: ${' '.repeat(roles.length)}${roles.join(' ')}`];
  }),
  'user list': define('List the users', reads, (client) => usersApi(client).list()),
  'user remove': define('Remove a user', { ...writes, takes: 'user' }, async (client, name) => {
    await usersApi(client).remove(name);
    return [`User ${name} removed`];
  }),
  'user grant': changeRoles('Give roles to a user', 'grant'),
  'user revoke': changeRoles('Take roles from a user', 'revoke'),
  'user passwd': define(
    'Change the password of a user',
    { ...writes, takes: 'user' },
    async (client, name, context) => {
      const users = usersApi(client);
      const password = checkedPassword(name, trimSpace(await askPassword(context, PASSWORD_PROMPT)));
      await users.update(name, { password });
      return ['Password updated'];
    },
  ),
  'role add': define('Add a role', { ...writes, takes: 'role' }, async (client, name) => {
    const roles = rolesApi(client);
    if (await roles.get(name).catch(() => undefined)) throw refusal(`Role ${name} already exists`);
    await roles.add(name, {});
    return [`Role ${name} created`];
  }),
  'role get': define('Show the permissions of a role', { ...reads, takes: 'role' }, async (client, wanted) => {
    const { name, read, write } = await rolesApi(client).get(wanted);
    return [`Role: ${name}`, ['KV Read:', ...read].join('\n\t'), ['KV Write:', ...write].join('\n\t')];
  }),
  'role list': define('List the roles', reads, (client) => rolesApi(client).list()),
  'role remove': define('Remove a role', { ...writes, takes: 'role' }, async (client, name) => {
    await rolesApi(client).remove(name);
    return [`Role ${name} removed`];
  }),
  'role grant': changePermission('Give a permission to a role', 'grant', 'granted'),
  'role revoke': changePermission('Take a permission from a role', 'revoke', 'revoked'),
  'auth enable': define('Turn authentication on', writes, async (client) => {
    await setAuth(client, true);
    return ['Authentication Enabled'];
  }),
  'auth disable': define('Turn authentication off', writes, async (client) => {
    await setAuth(client, false);
    return ['Authentication Disabled'];
  }),
};
