/** The whole product of the settings that decide a command's cluster and password, against the rule of the manual. */
import { expect, it } from 'vitest';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { Home } from '../../../../support/home.ts';

const [OWN, OTHER, DEFAULT] = ['127.1.1.1:2379', '127.2.2.2:2379', '127.0.0.1:2379'];
type Values = Partial<Record<'endpoints' | 'cacert' | 'user' | 'password', string>>;

const SELECTIONS = ['no context', 'the current context', 'ETCDCTL_CONTEXT', '--context'] as const;
const STORED_LOGINS: Values[] = [{}, { user: 'ci' }, { user: 'ci', password: 'stored' }];
const FLAGS: Values[] = [
  {},
  { endpoints: OWN },
  { endpoints: OTHER },
  { cacert: 'ca' },
  { user: 'ci' },
  { password: 'flag' },
];
const VARIABLES: Values[] = [{}, { endpoints: OWN }, { endpoints: OTHER }, { cacert: 'ca' }];
const LOGIN_VARIABLES: Values[] = [
  {},
  { password: 'variable' },
  { user: 'ci:variable' },
  { user: 'ci', password: 'variable' },
  { user: 'other:variable' },
];
const COMMANDS = { read: 'get k', save: 'snapshot save FILE', write: 'put k v' };

interface Line {
  readonly selection: (typeof SELECTIONS)[number];
  readonly stored: Values;
  readonly flags: Values;
  readonly variables: Values;
  readonly use: keyof typeof COMMANDS;
  readonly isAtShell: boolean;
}

const isEmpty = (values: object): boolean => Object.keys(values).length === 0;
const selecting = (values: Values): Values =>
  Object.fromEntries(Object.entries(values).filter(([name]) => name !== 'password'));
const nameIn = (user?: string) => user?.split(':')[0];
const passwordIn = ({ user, password }: Values) => password ?? user?.split(':')[1];
const outcome = (endpoint: string, user?: string, password = 'prompt'): string =>
  user === undefined ? endpoint : `${endpoint} as ${user}:${password}`;

/** A context's user gets the password of the variables, unless they name another user, or endpoints that the context does not use. */
function lentPassword({ flags, variables }: Line): string | undefined {
  const isOtherCluster = variables.endpoints === OTHER || (variables.endpoints && flags.endpoints);
  return [undefined, 'ci'].includes(nameIn(variables.user)) && !isOtherCluster ? passwordIn(variables) : undefined;
}

function throughContext(line: Line): string {
  const { flags, stored } = line;
  if (flags.endpoints === OTHER) return 'refused';
  // A typed user drops the stored password.
  const kept = flags.user ? undefined : stored.password;
  return outcome(OWN, flags.user ?? stored.user, flags.password ?? kept ?? (stored.user && lentPassword(line)));
}

function withoutContext({ selection, flags, variables, use, isAtShell }: Line): string {
  const { endpoints, cacert, user } = { ...variables, ...flags };
  if (selection === 'ETCDCTL_CONTEXT' && endpoints !== OWN) return 'refused';
  if (selection === 'the current context' && use === 'write' && !endpoints && (isAtShell || !cacert)) return 'refused';
  const lends = variables.password !== undefined || nameIn(variables.user) === nameIn(user);
  const password = flags.password ?? (lends ? passwordIn(variables) : undefined);
  // As in Go, beside a password the whole value of the user is its name.
  return outcome(endpoints ?? DEFAULT, flags.password ? user : nameIn(user), password);
}

/** The table of "The rule" in docs/reference/connection-settings.md. The first matching row decides. */
const RULE: [(line: Line) => boolean, (line: Line) => string][] = [
  [({ selection }) => selection === '--context', throughContext],
  [({ selection }) => selection === 'no context', withoutContext],
  [({ flags, variables }) => isEmpty(flags) && isEmpty(selecting(variables)), throughContext],
  [
    (line) =>
      line.selection === 'ETCDCTL_CONTEXT' &&
      isEmpty(line.flags) &&
      Object.keys(selecting(line.variables)).join() === 'user' &&
      Object.keys(line.stored).join() === 'user' &&
      lentPassword(line) !== undefined,
    throughContext,
  ],
  [() => true, withoutContext],
];

async function observed(home: Home, { selection, flags, variables, use, isAtShell }: Line): Promise<string> {
  const env = {
    ...home.env,
    ...Object.fromEntries(Object.entries(variables).map(([name, value]) => [`ETCDCTL_${name.toUpperCase()}`, value])),
    ...(selection === 'ETCDCTL_CONTEXT' && { ETCDCTL_CONTEXT: 'dev' }),
  };
  const argv = [
    ...COMMANDS[use].split(' ').map((word) => word.replace('FILE', `${home.path}/saved.db`)),
    ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    ...(selection === '--context' ? ['--context=dev'] : []),
  ];
  const stop = () => Promise.reject(new ClientError('construction', 'stopped'));
  const { code, err, configs } = await runCli(argv, stop, { env, tty: isAtShell, secrets: ['prompt'] });
  const [config] = configs;
  if (config !== undefined) return outcome(config.endpoints.join(), config.user?.name, config.user?.password);
  return code === 1 && err.includes('nothing was done') ? 'refused' : err;
}

it.each(SELECTIONS.flatMap((selection) => STORED_LOGINS.map((stored) => [selection, stored] as const)))(
  'with %s and the stored login %j, every line gets the cluster and the password that the rule names',
  async (selection, stored) => {
    const home = new Home();
    home.write('dev', { endpoints: [OWN], ...stored });
    if (selection === 'the current context') home.use('dev');
    const wrong: string[] = [];
    for (const flags of FLAGS)
      for (const variables of VARIABLES.flatMap((each) => LOGIN_VARIABLES.map((login) => ({ ...each, ...login }))))
        for (const use of ['read', 'save', 'write'] as const)
          for (const isAtShell of [false, true]) {
            const line = { selection, stored, flags, variables, use, isAtShell };
            const [expected, found] = [RULE.find(([matches]) => matches(line))![1](line), await observed(home, line)];
            if (found !== expected) wrong.push(`${JSON.stringify(line)}: ${found}, not ${expected}`);
          }
    expect(wrong).toEqual([]);
  },
);
