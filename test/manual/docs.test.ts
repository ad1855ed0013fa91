/**
 * Checks the manual against the product: links resolve, command lines parse, the scripts and files that it names
 * exist, and code samples parse and import only what the package exports. The tests in test/manual need a build: they
 * run the tutorial and type-check the samples.
 */
import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { type Command, CommanderError } from 'commander';
import { parseSync } from 'rolldown/utils';
import { describe, expect, it } from 'vitest';
import { ToolOptions } from '../../src/cli/kafka-tools/tool-options.ts';
import { loadKafkaTool } from '../../src/cli/kafka-tools/tools.ts';
import { newProgram } from '../../src/cli/program.ts';
import { ON_DEMAND, SUITES } from '../suites/table.js';
import { type CodeBlock, codeBlocksOf, pages, root, textOf, wordsOf } from './pages.ts';

const scripts = JSON.parse(textOf('package.json')).scripts as object;

const MADE_BY_BENCHMARKS = 'test/tools/bench/results';

/** Terms that readers search for. Each must occur in a guide, not only in the README or the reference. */
const SEARCH_TERMS = [
  'ISR',
  'fsync',
  'graceful shutdown',
  'failover',
  'fault injection',
  'virtual time',
  'mTLS',
  'consumer lag',
  'rebalance',
  'Windows',
];

const generator = (await import(join(root, 'config/build/api-reference.js'))) as {
  apiPages(): Map<string, string>;
  publicExports(): Map<string, { name: string }[]>;
};
const entryPoints = generator.publicExports();

/** Returns the anchors that code hosts derive from the headings of a page. */
function anchorsOf(text: string): Set<string> {
  const headings = text.replace(/^```[\s\S]*?^```/gm, '').matchAll(/^#+ (.*)$/gm);
  return new Set(
    [...headings].map(([, heading]) =>
      heading!
        .toLowerCase()
        .replace(/[^\p{L}\p{N}\- ]/gu, '')
        .replaceAll(' ', '-'),
    ),
  );
}

function findBrokenLinks(page: string): string[] {
  const text = textOf(page).replace(/`[^`\n]*`/g, '');
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, target]) => target!)
    .filter((target) => !/^https?:/.test(target))
    .filter((target) => {
      const [path, anchor] = target.split('#') as [string, string | undefined];
      const file = path === '' ? page : join(dirname(page), path);
      if (!existsSync(join(root, file))) return true;
      return anchor !== undefined && !anchorsOf(textOf(file)).has(anchor);
    });
}

/** Returns the lines of code blocks and the inline code of a page, without shell prompts and comments. */
function codeOf(page: string): string[] {
  const text = textOf(page);
  const inline = [...text.replace(/^```[\s\S]*?^```/gm, '').matchAll(/`([^`\n]+)`/g)];
  const fenced = [...text.matchAll(/^```\w*\n([\s\S]*?)^```/gm)].map(([, code]) => code!);
  const blocks = text.split('\n').filter((line) => line.startsWith('    '));
  return [...inline.map(([, code]) => code!), ...fenced.join('\n').split('\n'), ...blocks]
    .flatMap((line) => line.replace(/\s#\s.*$/, '').split(/ {3,}/))
    .map((line) => line.trim().replace(/^\$ /, ''));
}

function prepare(command: Command): void {
  command.exitOverride().configureOutput({ writeErr: () => {}, writeOut: () => {} });
  for (const child of command.commands) prepare(child);
}

/** Returns why the command line is rejected, or undefined if it parses. */
async function refusalOf(line: string): Promise<string | undefined> {
  const program = newProgram();
  prepare(program);
  // Commander calls this hook before the action of any subcommand, so no line of the manual is ever run.
  program.hook('preAction', () => {
    throw new CommanderError(0, 'parsed', 'the command line is valid');
  });
  // Arguments may be missing after an ellipsis, or where the text only names a command.
  const isWhole = !line.includes('…') && !/^odradek(?: [a-z-]+){1,2}$/.test(line);
  const end = line.search(/ (?:[|>&]|2>)/);
  const words = wordsOf(end < 0 ? line : line.slice(0, end)).filter((word) => word !== '…');
  const [name, ...rest] = words.slice(words.indexOf('odradek') + 1);
  if (name?.startsWith('kafka-') === true) {
    // This throws for an unknown option.
    ToolOptions.parse((await loadKafkaTool(name)).options, rest);
    return;
  }
  try {
    program.parse([name!, ...rest], { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const isFine = ['parsed', 'commander.helpDisplayed', 'commander.help', 'commander.version'];
    if (!isWhole) {
      isFine.push('commander.missingArgument', 'commander.missingMandatoryOptionValue');
      isFine.push('commander.optionMissingArgument');
    }
    if (!isFine.includes(error.code)) return `${line}: ${error.message}`;
  }
  return;
}

/** Returns whether the code is a path in this repository that does not exist. A glob is checked up to its first wildcard. */
function isMissingPath(code: string): boolean {
  if (!/^(?:src|test|config|bin|docs|docker)\/[\w./*{},-]*$/.test(code)) return false;
  return code !== MADE_BY_BENCHMARKS && !existsSync(join(root, code.replace(/[^/]*[*{].*$/, '')));
}

/** Returns the syntax errors of a sample, and the names that it imports from the package but that are not exported. */
function findSampleErrors({ language, code, line }: CodeBlock): string[] {
  if (!['js', 'ts', 'json'].includes(language)) return [];
  // An ellipsis stands for code that the reader fills in.
  const source = (language === 'json' ? `(${code})` : code).replaceAll('…', 'omitted');
  const errors = parseSync(`sample.${language === 'ts' ? 'ts' : 'js'}`, source, {
    sourceType: 'module',
  }).errors.map(({ message }) => message);
  const imports = /\{([^{}]*)\} (?:from |= require\()'(odradek[^']*)'/g;
  for (const [, list, entry] of code.matchAll(imports)) {
    const exported = entryPoints.get(entry!)?.map(({ name }) => name) ?? [];
    const names = [...list!.matchAll(/(?:^|,)\s*(?:type )?(\w+)/g)].map(([, name]) => name!);
    const unknown = names.filter((name) => !exported.includes(name));
    errors.push(...unknown.map((name) => `${entry} does not export ${name}`));
  }
  return errors.map((error) => `line ${line}: ${error}`);
}

it('the API reference is up to date (npm run docs:api)', () => {
  const written = pages.filter((page) => page.startsWith('docs/reference/api'));
  expect(new Map(written.map((page) => [page, textOf(page)]))).toEqual(generator.apiPages());
});

it.each(SEARCH_TERMS)('a search of the manual finds "%s"', (term) => {
  const guides = pages.filter((page) => /^docs\/(?:testing|operating)\//.test(page));
  expect(guides.some((page) => new RegExp(`\\b${term}`, 'i').test(textOf(page)))).toBe(true);
});

it('the index, docs/README.md, links to every page', () => {
  const index = textOf('docs/README.md');
  // docs/reference/api.md links to the page of each module, and Upgrading to the steps before 1.0.0.
  const unlisted = /^(?:docs\/)?README|^docs\/reference\/api\/|upgrading-from-candidates/;
  const listed = pages.filter((page) => !unlisted.test(page));
  const isLinked = (page: string) => index.includes(`](${posix.relative('docs', page)})`);
  expect(listed.filter((page) => !isLinked(page))).toEqual([]);
});

it('the npm package has every page, and every file that a link in the package leads to', () => {
  const { files } = JSON.parse(textOf('package.json')) as { files: string[] };
  const patterns = ['LICENSE', 'README.md', ...files].map(
    (it) => new RegExp(`^${it.replaceAll('**/', '(.+/)?').replaceAll('*', '[^/]+')}(/|$)`),
  );
  const reached = new Set(pages);
  for (const page of reached) {
    const text = page.endsWith('.md') ? textOf(page).replace(/`[^`\n]*`/g, '') : '';
    for (const [target] of text.matchAll(/(?<=\]\()(?!https?:)[^)#\s]+/g))
      reached.add(posix.join(posix.dirname(page), target));
  }
  expect([...reached].filter((path) => !patterns.some((it) => it.test(path)))).toEqual([]);
});

it("the users' pages describe the present, and name only commits that were measured", () => {
  const history =
    /\b(?:earlier|earliest) (?:release|build)|\bcommit:? `?[0-9a-f]{7,}\b|release candidate|\d-rc\.\d/i;
  // The upgrade pages are ordered by version, and only its commit identifies a build before 1.0.
  const forUsers = pages.filter((page) => !/^docs\/(internals\/|operating\/upgrading)/.test(page));
  // The benchmark page has a generated list of the commits that were measured.
  const proseOf = (page: string): string =>
    textOf(page).replace(/<!-- begin commits -->.*<!-- end commits -->/s, '');
  expect(forUsers.filter((page) => history.test(proseOf(page)))).toEqual([]);
});

it('the sample check reports syntax errors and unknown imports', () => {
  const check = (code: string) => findSampleErrors({ language: 'ts', code, line: 1 });
  expect(check('await startBroker({ port: 0 );')).toHaveLength(1);
  expect(check("import { type Broker, startBrokers } from 'odradek';")).toEqual([
    'line 1: odradek does not export startBrokers',
  ]);
});

describe.each([...pages, 'test/tools/bench/README.md', 'test/tools/bench/RESULTS.md'])(
  '%s',
  (page) => {
    it('code samples parse and import existing names', () => {
      expect(codeBlocksOf(page).flatMap(findSampleErrors)).toEqual([]);
    });

    it('every table column has a heading', () => {
      const headings = textOf(page).match(/^\|.*(?=\n\|[-:| ]+$)/gm) ?? [];
      expect(headings.filter((line) => /\|\s*\|/.test(line))).toEqual([]);
    });

    it('no section is empty', () => {
      const text = textOf(page)
        .replace(/^```[\s\S]*?^```/gm, 'code')
        .replace(/<!--.*-->/g, '');
      const bare = [...text.matchAll(/^(#+) (.*)\n\s*(?=(#+) |(?![\s\S]))/gm)];
      const empty = bare.filter(([, level, , next = '']) => next.length <= level!.length);
      expect(empty.map(([, , heading]) => heading)).toEqual([]);
    });

    it('links resolve', () => {
      expect(findBrokenLinks(page)).toEqual([]);
    });

    it('command lines parse', async () => {
      const lines = codeOf(page).filter((line) =>
        /^(?:[A-Z_]+=\S+ )*(?:npx )?odradek (?!\w+: )\S/.test(line),
      );
      const refusals = await Promise.all(lines.map(refusalOf));
      expect(refusals.filter((refusal) => refusal !== undefined)).toEqual([]);
    });

    it('scripts and files exist', () => {
      const code = codeOf(page);
      const missing = code
        .flatMap((line) => [...line.matchAll(/\bnpm run (?:--silent )?([\w:-]+)/g)])
        .map(([, name]) => name!)
        .filter((name) => !(name in scripts));
      const unknownSuites = code
        .flatMap((line) => [...line.matchAll(/\bnpm run suite -- ([a-z][\w-]*)/g)])
        .map(([, name]) => name!)
        .filter((name) => ![...SUITES, ...ON_DEMAND].some((entry) => entry.name === name));
      expect([...missing, ...unknownSuites, ...code.filter(isMissingPath)]).toEqual([]);
    });
  },
);
