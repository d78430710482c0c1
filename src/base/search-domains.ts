import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { attempt } from './attempt.ts';

/** The rules in `/etc/resolv.conf` for completing short host names. */
export interface SearchRules {
  /** The search domains, tried in this order, without leading or trailing dots. */
  readonly domains: readonly string[];
  /** A name with at least this many dots is first tried unchanged (`ndots`). */
  readonly dots: number;
}

/** @param host this machine's host name. If the file lists no search domain, the domain of this host name is used. */
export function parseSearchRules(text: string, host: string): SearchRules {
  let domains: string[] = [];
  let dots = 1;
  for (const line of text.split('\n')) {
    const [keyword, ...values] = line.split(/[ \t\r]+/);
    if (keyword === 'domain') domains = values.slice(0, 1);
    if (keyword === 'search') domains = values;
    const option = keyword === 'options' ? values.find((value) => value.startsWith('ndots:')) : undefined;
    if (option !== undefined) dots = Math.min(15, Number.parseInt(option.slice(6), 10) || 0);
  }
  const named = domains.map((domain) => domain.replace(/\.$/, '')).filter((domain) => domain !== '');
  const own = host.slice(host.indexOf('.') + 1);
  return { domains: named.length > 0 || !host.includes('.') || own === '' ? named : [own], dots };
}

/**
 * Returns the candidate names to look up for `name`, in the order of Go's resolver. A trailing dot marks a fully
 * qualified name, which is looked up without search domains.
 */
export function searchedNames(name: string, { domains, dots }: SearchRules): string[] {
  if (name.endsWith('.')) return [name.slice(0, -1)];
  const longer = domains.map((domain) => `${name}.${domain}`).filter((candidate) => candidate.length < 254);
  return name.split('.').length > dots ? [name, ...longer] : [...longer, name];
}

/**
 * Looks up a name with the system's search domains, which Node's DNS functions ignore.
 * @throws the error of the last lookup if all fail
 */
export async function resolveSearched<T>(name: string, resolve: (name: string) => Promise<T>): Promise<T> {
  let failure: unknown;
  for (const candidate of searchedNames(name, systemRules())) {
    try {
      return await resolve(candidate);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

function systemRules(): SearchRules {
  // Do not read this path on Windows, where any user could create it. Without the file, the defaults apply.
  const text = process.platform === 'win32' ? undefined : attempt(() => readFileSync('/etc/resolv.conf', 'utf8'));
  return parseSearchRules(text ?? '', hostname());
}
