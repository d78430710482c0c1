/** Makes the site's sidebar from the manual's index, so that the pages are listed in one place. */

export interface SidebarItem {
  readonly text: string;
  readonly link?: string;
  readonly collapsed?: boolean;
  readonly items?: SidebarItem[];
}

const OPEN_PARTS = ['Start', 'Guides'];

/** A second-level heading is a part, a third-level heading is a group, and a list item that begins with a link is a page. */
export function sidebarOf(index: string): SidebarItem[] {
  const parts: SidebarItem[] = [];
  let items: SidebarItem[] = [];
  for (const [, level, heading = '', text = '', page] of index.matchAll(/^(###?) (.*)|^- \[(.*?)\]\((.*?)\.md\)/gm)) {
    if (level === undefined) {
      items.push({ text, link: `/${page}` });
      continue;
    }
    items = [];
    if (level === '##') parts.push({ text: heading, collapsed: !OPEN_PARTS.includes(heading), items });
    else parts.at(-1)?.items?.push({ text: heading, items });
  }
  return parts;
}
