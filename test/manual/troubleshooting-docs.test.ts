/** The troubleshooting page quotes messages in its headings. A reworded message must be updated there too. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

function read(path: string): string {
  return readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
}

function sourcesIn(folder: string): string[] {
  const options = { recursive: true, encoding: 'utf8' } as const;
  return readdirSync(new URL(`../../${folder}`, import.meta.url), options)
    .filter((name) => /\.(?:ts|c?js)$/.test(name))
    .map((name) => read(`${folder}/${name}`));
}

it('quotes only messages that the source contains', () => {
  const sources = [...sourcesIn('src'), ...sourcesIn('bin')];
  const headings = read('docs/operating/troubleshooting.md').matchAll(/^### `(.*)`$/gm);
  const messages = [...headings].map(([, message]) => message!);
  const missing = messages.filter((message) => {
    // An ellipsis stands for a value. The text around it may be assembled from several literals in one file.
    const parts = message.split('…').map((part) => part.replace(/^[: ]+|[: ]+$/g, ''));
    return !sources.some((source) => parts.every((part) => source.includes(part)));
  });
  expect(messages).not.toEqual([]);
  expect(missing).toEqual([]);
});
