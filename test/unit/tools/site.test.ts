import { expect, it } from 'vitest';
import { siteLink } from '../../../tools/site/links.ts';
import { sidebarOf } from '../../../tools/site/sidebar.ts';

it('the sidebar has the parts, groups and listed pages of the index', () => {
  const index = '# Manual\n[Intro](i.md)\n## Start\n- [A](s/a.md): see [B](b.md)\n## More\n### Group\n- [C](c.md)\n';
  expect(sidebarOf(index)).toEqual([
    { text: 'Start', collapsed: false, items: [{ text: 'A', link: '/s/a' }] },
    { text: 'More', collapsed: true, items: [{ text: 'Group', items: [{ text: 'C', link: '/c' }] }] },
  ]);
});

it.each([
  ['undo.md#history', { href: 'undo.md#history' }],
  ['https://example.com/README.md', { href: 'https://example.com/README.md' }],
  ['../README.md#guides', { href: '../index.md#guides' }],
  ['../../README.md#speed', { href: '../files/README.md.txt', copy: { from: 'README.md', to: 'files/README.md.txt' } }],
  ['../../.ci/run', { href: '../files/ci/run.txt', copy: { from: '.ci/run', to: 'files/ci/run.txt' } }],
])('on the site, the link %s of a guide becomes %j', (href, link) => {
  expect(siteLink('guides/keys.md', href)).toEqual(link);
});
