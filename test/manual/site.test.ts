/** Tests how the manual's pages are converted for the site. The CI stage `site` builds it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { root, textOf } from './pages.ts';

const { convertPage, sidebar, writePages } = (await import(join(root, 'config/site/pages.js'))) as {
  convertPage(page: string, text: string, sourceUrl?: string): string;
  sidebar(): object[];
  writePages(directory: string): void;
};

const PAGE = 'docs/operating/service.md';

it("links lead to the site's pages, and to the repository for other files", () => {
  const text =
    '[a](../testing/README.md#examples) [b](../../docker/README.md) [`c`](../../config/deploy)';
  const pages = '[a](/testing/index.md#examples) [b](/docker/index.md)';
  expect(convertPage(PAGE, text, 'https://example.com/main')).toBe(
    `${pages} [\`c\`](https://example.com/main/config/deploy)`,
  );
  expect(convertPage(PAGE, text)).toBe(`${pages} \`c\``);
});

it('a dead link fails the conversion, but code that looks like one does not', () => {
  expect(() => convertPage(PAGE, 'see [this](gone.md)')).toThrow(
    `${PAGE} has a dead link: gone.md`,
  );
  const code = '`handlers[0](event)`\n\n```js\nhandlers[0](event);\n```';
  expect(convertPage(PAGE, code)).toBe(code);
});

it('the samples for each language become tabs', () => {
  const page = convertPage('docs/connecting.md', textOf('docs/connecting.md'));
  expect(page.match(/^:::.*|^```\w.*/gm)).toEqual([
    '::: code-group',
    '```java [Java]',
    '```python [Python]',
    '```go [Go]',
    '```js [Node]',
    ':::',
    '```csharp',
  ]);
});

it('the sidebar has the sections of the index', () => {
  expect(sidebar()[0]).toMatchObject({
    text: 'Start',
    items: expect.arrayContaining([{ text: 'Installation', link: '/installing.md' }]),
  });
});

it('a page that a released version names redirects to its new address', () => {
  const directory = temporaryDirectory();
  writePages(directory);
  expect(readFileSync(join(directory, 'testing/hosts.md'), 'utf8')).toContain(
    '{"http-equiv":"refresh","content":"0; url=../reference/hosts.html"}',
  );
});
