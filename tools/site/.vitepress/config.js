// This file is JavaScript, because VitePress and its types are installed only by `npm run docs`.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { anchorOf } from '../anchors.ts';
import { siteLink } from '../links.ts';
import { sidebarOf } from '../sidebar.ts';

const path = (relative) => fileURLToPath(new URL(relative, import.meta.url));

const ERRORS_PAGE = 'error-messages.md';

/** Each message is a search result of its own. As a small part of a long table, it would rank behind the guides. */
function errorSections(file, html) {
  if (!file.endsWith(ERRORS_PAGE)) return undefined;
  const sections = html.split(/(?=<(?:tr|h2) id=")/).slice(1);
  return sections.map((section) => {
    const title = /<(td|h2)\b[^]*?<\/\1>/.exec(section)?.[0] ?? '';
    return {
      anchor: /id="([^"]*)"/.exec(section)[1],
      titles: ['Error messages', textOf(title)],
      text: textOf(section),
    };
  });
}

const textOf = (html) => html.replaceAll(/<[^>]*>|&ZeroWidthSpace;/g, '').trim();

/** Renders a page as GitHub would. */
function plainMarkdown(markdown) {
  markdown.core.ruler.push('plain-markdown', ({ tokens, env }) => {
    if (env.relativePath?.endsWith(ERRORS_PAGE)) {
      const rows = tokens.filter(({ type }, at) => type === 'tr_open' && tokens[at + 1].type === 'td_open');
      for (const [at, row] of rows.entries()) row.attrSet('id', `message-${at + 1}`);
    }
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      // Vue would evaluate `{{ name }}`.
      if (token.type === 'code_inline') token.attrSet('v-pre', '');
      if (token.type !== 'link_open') continue;
      token.attrSet('href', siteLink(env.relativePath, token.attrGet('href')).href);
    }
  });
}

/** The compiled pages import Vue, which is installed here and not above docs. */
const vueFromHere = {
  name: 'vue-from-here',
  enforce: 'pre',
  // Vite would also look above docs for the packages to bundle in advance. They work without that step.
  configResolved({ optimizeDeps }) {
    optimizeDeps.include = optimizeDeps.include?.filter((name) => !name.startsWith('vitepress >'));
  },
  resolveId(id, _importer, { ssr }) {
    if (!/^vue($|\/)/.test(id)) return null;
    return ssr ? { id, external: true } : this.resolve(id, path('config.js'));
  },
};

export default {
  title: 'etcdctl for Node.js',
  description: 'The manual of etcdctl and etcdutl for Node.js',
  srcDir: path('../../../docs'),
  outDir: path('../../../site'),
  cacheDir: path('../node_modules/.cache/vitepress'),
  rewrites: { 'README.md': 'index.md' },
  // Without an icon, browsers ask for a favicon.ico that does not exist.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: { anchor: { slugify: anchorOf }, attrs: { disable: true }, linkify: false, config: plainMarkdown },
  themeConfig: {
    nav: [
      { text: 'Tutorial', link: '/start/tutorial' },
      { text: 'Commands', link: '/reference/commands', activeMatch: '/reference/(commands|etcd[cu]tl/)' },
      { text: 'Library', link: '/reference/library' },
    ],
    sidebar: sidebarOf(readFileSync(path('../../../docs/README.md'), 'utf8')),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          _splitIntoSections: errorSections,
          // VitePress sends the text of these functions to the browser, so they cannot use anything outside themselves.
          options: { processTerm: (term) => term.toLowerCase().replace(/(?<=\w{2}[^su])s$/, '') },
          searchOptions: {
            // People type whole questions, whose filler words would match every page.
            tokenize: (query) => {
              const filler =
                /^(an?|the|how|what|why|to|do|does|can|i|it|my|is|are|in|of|on|for|from|with|using|etcd(ctl)?)$/i;
              const words = query.split(/[\s\p{P}]+/u).filter(Boolean);
              return words.every((word) => filler.test(word)) ? words : words.filter((word) => !filler.test(word));
            },
            // With the default, "add" also finds "and".
            fuzzy: 0.1,
            // Most searches are for a job, so the guides come before the error messages and the rest of the reference.
            boostDocument: (id) => (/\/(guides|start)\//.test(id) ? 3 : id.includes('#message-') ? 2 : 1),
          },
        },
      },
    },
  },
  vite: {
    publicDir: path('../node_modules/.cache/public'),
    plugins: [vueFromHere],
    // The search index is large, but is loaded only for a search.
    build: { chunkSizeWarningLimit: 2000 },
  },
};
