// The site's VitePress config. `npm run docs:site` writes the pages that it reads.
import { defineConfig } from 'vitepress';
import { sidebar } from '../pages.js';

/**
 * Returns the anchor that code hosts derive from a heading, so that one link works in the repository and on the site.
 * @type {(heading: string) => string}
 */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_\- ]/gu, '')
    .replaceAll(' ', '-');
}

/** @type {(md: import('vitepress').MarkdownRenderer) => void} */
function renderPlainMarkdown(md) {
  const { rules } = md.renderer;
  // Vue would evaluate `{{ … }}` in inline code.
  rules.code_inline = (tokens, i) => `<code v-pre>${md.utils.escapeHtml(tokens[i].content)}</code>`;
  // An indented block gets the frame and the copy button of a fenced one. Only commands are highlighted.
  md.core.ruler.push('indented-code', ({ tokens }) => {
    for (const token of tokens.filter(({ type }) => type === 'code_block')) {
      const isCommand = /^(?:odradek|npm|npx|docker|helm|pip|mvn|mkdir|install) /.test(
        token.content,
      );
      Object.assign(token, { type: 'fence', info: isCommand ? 'sh' : 'txt' });
    }
  });
}

export default defineConfig({
  title: 'Odradek',
  description: 'Apache Kafka without the JVM',
  base: process.env.SITE_BASE ?? '/',
  srcDir: 'dist/pages',
  outDir: 'dist/html',
  cacheDir: 'dist/cache',
  // The manual names the addresses of a local broker's services.
  ignoreDeadLinks: 'localhostLinks',
  // The theme gives all inline code the colour of a link, so a link around code needs another mark.
  head: [['style', {}, '.vp-doc a code { text-decoration: underline }']],
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify },
    config: renderPlainMarkdown,
  },
  vite: { build: { chunkSizeWarningLimit: 2000, reportCompressedSize: false } },
  themeConfig: {
    nav: [
      { text: 'Get started', link: '/getting-started' },
      { text: 'Manual', link: '/manual' },
      { text: 'API', link: '/reference/api' },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: 'local' },
    footer: {
      message:
        'Apache-2.0. Apache Kafka is a trademark of the Apache Software Foundation, which is not affiliated with this project.',
    },
  },
});
