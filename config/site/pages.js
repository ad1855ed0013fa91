// Turns the manual, which is written to be read in the repository, into the pages and the sidebar of the site.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const INDEX = 'docs/README.md';
/** The pages that a released version has named in a message, and that have moved since. */
const MOVED = { 'docs/testing/hosts.md': 'docs/reference/hosts.md' };
/** Matches code, which stays as it is, or a link, with its text and its target. */
const CODE_OR_LINK = /^ *```[\s\S]*?^ *```|`[^`\n]*`|\[((?:`[^`\n]*`|[^[\]`])*)\]\(([^)\s]+)\)/gm;

/** @type {(path: string) => string} */
function textOf(path) {
  return readFileSync(join(root, path), 'utf8').replaceAll('\r\n', '\n');
}

/**
 * Returns the site's path for a file of the repository, or undefined if the site does not have that file.
 * @type {(path: string) => string | undefined}
 */
function sitePathOf(path) {
  if (path === INDEX) return '/manual.md';
  if (!/^(?:docs|docker)\/.*\.md$|^docs\/images\//.test(path)) return undefined;
  return `/${path.replace(/^docs\//, '').replace(/README\.md$/, 'index.md')}`;
}

/**
 * Returns a page as VitePress needs it.
 * @type {(page: string, text: string, sourceUrl?: string) => string}
 * @throws If a link leads to a file that does not exist.
 */
export function convertPage(page, text, sourceUrl) {
  const linked = text.replace(CODE_OR_LINK, (whole, label, target) => {
    if (target === undefined || /^(?:https?:|#)/.test(target)) return whole;
    const [relative, anchor = ''] = target.split(/(?=#)/);
    const path = posix.join(posix.dirname(page), relative);
    if (!existsSync(join(root, path))) throw new Error(`${page} has a dead link: ${target}`);
    const url = sitePathOf(path) ?? (sourceUrl && `${sourceUrl}/${path}`);
    return url ? `[${label}](${url}${anchor})` : label;
  });
  return withTabs(linked).replace(/^<!--.*-->$/gm, '');
}

/**
 * Between `<!-- begin tabs -->` and `<!-- end tabs -->`, each bold line names the code block that follows it.
 * @type {(text: string) => string}
 */
function withTabs(text) {
  return text.replace(
    /<!-- begin tabs -->([\s\S]*?)<!-- end tabs -->/g,
    (_, tabs) => `::: code-group${tabs.replace(/^\*\*(.*)\*\*\n\n(```\w+)/gm, '$2 [$1]')}:::`,
  );
}

/**
 * Returns the landing page. Its figures and its sample are the README's, so that they exist once.
 * @type {(sourceUrl?: string) => string}
 */
function landingPage(sourceUrl) {
  const readme = textOf('README.md');
  const sections = readme.slice(readme.indexOf('\n## '), readme.indexOf('\n## Manual'));
  return textOf('config/site/home.md') + convertPage('README.md', sections, sourceUrl);
}

/**
 * Returns a page that sends the browser from a page's old address to its new one.
 * @type {(from: string, to: string) => string}
 */
function redirectPage(from, to) {
  const path = posix.relative(posix.dirname(from), to);
  const refresh = { 'http-equiv': 'refresh', content: `0; url=${path.replace(/\.md$/, '.html')}` };
  const settings = JSON.stringify({ search: false, head: [['meta', refresh]] });
  return `---\n${settings}\n---\n${convertPage(from, `This page has [moved](${path}).`)}\n`;
}

/** @type {(directory: string, sourceUrl?: string) => void} */
export function writePages(directory, sourceUrl) {
  rmSync(directory, { recursive: true, force: true });
  cpSync(join(root, 'docs/images'), join(directory, 'images'), { recursive: true });
  const pages = ['docs', 'docker'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.md'))
      .map((name) => `${folder}/${name.replaceAll('\\', '/')}`),
  );
  for (const page of pages) {
    const file = join(directory, sitePathOf(page));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, convertPage(page, textOf(page), sourceUrl));
  }
  for (const [from, to] of Object.entries(MOVED))
    writeFileSync(join(directory, sitePathOf(from)), redirectPage(from, to));
  writeFileSync(join(directory, 'index.md'), landingPage(sourceUrl));
}

/**
 * Returns the links in the lists, and in the first column of the tables, in a part of a page.
 * @type {(page: string, text: string) => { text: string, link: string }[]}
 */
function listedPages(page, text) {
  const cells = convertPage(page, text).match(/^(?:- .*|\|[^|]*)/gm) ?? [];
  return [...cells.join('').matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)].map(([, label, link]) => ({
    text: label.replaceAll('`', ''),
    link,
  }));
}

/**
 * Returns a group for each section of the index.
 * @type {() => object[]}
 */
export function sidebar() {
  const api = 'docs/reference/api.md';
  const modules = { collapsed: true, items: listedPages(api, textOf(api)) };
  const sections = textOf(INDEX).split(/^## /m).slice(1);
  return sections.map((section, i) => ({
    text: section.slice(0, section.indexOf('\n')),
    collapsed: i > 0,
    items: listedPages(INDEX, section).map((it) =>
      it.link === sitePathOf(api) ? { ...it, ...modules } : it,
    ),
  }));
}
