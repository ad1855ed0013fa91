/** The troubleshooting page quotes messages, and messages name pages. Each side must follow a change of the other. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { textOf } from './pages.ts';

function sourcesIn(folder: string): string[] {
  const options = { recursive: true, encoding: 'utf8' } as const;
  return readdirSync(new URL(`../../${folder}`, import.meta.url), options)
    .filter((name) => /\.(?:ts|c?js)$/.test(name))
    .map((name) => textOf(`${folder}/${name}`));
}

const sources = [...sourcesIn('src'), ...sourcesIn('bin')];

it('the source names only pages and headings that exist', () => {
  const references = sources
    .filter((source) => source.includes('docs/'))
    .flatMap((source) => [...source.matchAll(/(?:"([^"\n]+)" in )?(docs\/[\w/-]+\.md)/g)]);
  const broken = references.filter(
    ([, heading, page]) => !textOf(page!).includes(heading === undefined ? '# ' : `# ${heading}\n`),
  );
  expect(references).not.toEqual([]);
  expect(broken.map(([text]) => text)).toEqual([]);
});

it('quotes only messages that the source contains', () => {
  const page = textOf('docs/operating/troubleshooting.md');
  const inHeadings = [...page.matchAll(/^### `(.*)`$/gm)];
  const firstCells = page.match(/^\| `[^|]*/gm) ?? [];
  const inTables = firstCells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)]);
  const messages = [...inHeadings, ...inTables].map(([, message]) => message!);
  const missing = messages.filter((message) => {
    // An ellipsis stands for a value. The text around it may be assembled from several literals in one file.
    const parts = message.split('…').map((part) => part.replace(/^[: ]+|[: ]+$/g, ''));
    return !sources.some((source) => parts.every((part) => source.includes(part)));
  });
  expect(messages).not.toEqual([]);
  expect(missing).toEqual([]);
});
