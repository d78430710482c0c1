import type { Caller, MemberApi } from '../server/member/index.ts';
import type { RootCredentials } from './api.ts';

const ROOT = 'root';

/** Creates the root user and enables authentication, unless it is enabled already. */
export async function enableAuth({ auth }: MemberApi, password: string): Promise<RootCredentials> {
  const anonymous: Caller = {};
  const { enabled } = await auth.status(anonymous);
  if (!enabled) {
    await auth.userAdd({ name: ROOT, password, hashedPassword: '', options: undefined }, anonymous);
    await auth.roleAdd({ name: ROOT }, anonymous);
    await auth.userGrantRole({ user: ROOT, role: ROOT }, anonymous);
    await auth.enable(anonymous);
  }
  // Users' tests compare the credentials with an object that has only `username` and `password`.
  return Object.defineProperty({ username: ROOT, name: ROOT, password }, 'name', { enumerable: false });
}

/** Signs in as root. Returns an anonymous caller if authentication is disabled. */
export async function rootCaller({ auth }: MemberApi, credentials: RootCredentials | undefined): Promise<Caller> {
  if (credentials === undefined) return {};
  const { username, password } = credentials;
  const { token } = await auth.authenticate({ name: username, password }, {});
  return { token };
}
