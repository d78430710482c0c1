/** Adapts the links of the pages, which are written for the repository, to the site. */
import { posix } from 'node:path';

export interface SiteLink {
  readonly href: string;
  /** For a file outside of docs: its path in the repository, and the path of its copy on the site. */
  readonly copy?: { readonly from: string; readonly to: string };
}

/** @param page the path of the linking page below docs */
export function siteLink(page: string, href: string): SiteLink {
  if (/^(?:\w+:|#)/.test(href)) return { href };
  const folder = posix.dirname(page);
  const from = posix.join('docs', folder, href.replace(/#.*/, ''));
  if (from.startsWith('docs/')) return { href: href.replace('README.md', 'index.md') };
  // Browsers show a .txt file instead of downloading it, and GitHub Pages leaves out names that begin with a dot.
  const to = `files/${from.replace(/^\./, '')}.txt`;
  return { href: posix.relative(`/${folder}`, `/${to}`), copy: { from, to } };
}
