/** Masks the passwords in endpoints. Every command loads this file, so the masks for other texts are in passwords.ts. */

const MASK = '***';

const ENDPOINT_WITH_LOGIN = /^(?!\s*unixs?:)(\s*(?:[a-z][a-z\d+.-]*:\/\/)?)(.*)@/is;
/** A host alone, or an address that ends with its port. */
const ADDRESS = /^[^:]*$|(?::\d+|\])$/;

/**
 * Masks everything between an endpoint's scheme and its last `@`. etcd ignores a login there. The result leads to the same
 * address, and is invalid if the endpoint is invalid, so it can replace the endpoint as soon as that is read.
 */
export const withoutPassword = (endpoint: string): string =>
  endpoint.replace(ENDPOINT_WITH_LOGIN, (_, scheme: string, login: string) => {
    // These characters end the address of a URL, even if the user has meant them as part of a password.
    const end = login.search(/[/?#]/);
    if (end < 0) return `${scheme}${MASK}@`;
    const address = scheme + login.slice(0, end);
    return `${ADDRESS.test(login.slice(0, end)) ? withoutPassword(address) : scheme + MASK}/${MASK}@`;
  });

/** A comma in a password would split its URL into invalid endpoints, of which only the last has the `@`. */
const LOGIN_WITH_COMMA = /(?<!unixs?)(:\/\/)[^:,/@[]*:(?!\d*[,/])(?:[^@,]*,)+(?![^@]*:\/\/|\s*unixs?:)[^@,]*@/g;

/** Prepares a comma-separated list of endpoints for being split. Each endpoint then still needs `withoutPassword`. */
export const withoutSplitPasswords = (list: string): string => list.replace(LOGIN_WITH_COMMA, `$1${MASK}/${MASK}@`);
