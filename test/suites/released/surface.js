// Compares the names that the last release offers with today's: entry points, exports, commands, options, metrics and configs.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync } from 'rolldown/utils';
import { root } from '../../support/run.js';
import { loadModules } from './project.js';

/** The sources of the package's libraries, and their specifiers. */
const LIBRARIES = new Map([
  ['src/index.ts', 'odradek'],
  ['src/testing/index.ts', 'odradek/testing'],
  ['src/testing/vitest/index.ts', 'odradek/vitest'],
  ['src/testing/jest/index.ts', 'odradek/jest'],
  ['src/testing/hosted/index.ts', 'odradek/hosted'],
  ['src/streams/index.ts', 'odradek/streams'],
  ['src/connect/index.ts', 'odradek/connect'],
]);

/** A metric or a config of Odradek's own. A name that goes on with a placeholder or as a file name is neither. */
const OWN_NAME =
  /(?<![\w./-])odradek(?:(?:_[a-z0-9]+){2,}|(?:\.[a-z0-9]+){2,})(?![\w*<{]|\.[\w*<{])/g;

export async function compareNames(folder) {
  const [before, now] = await Promise.all([folder, root].map(namesOf));
  return [...before].map((title) => ({ title, failure: now.has(title) ? null : 'is missing' }));
}

async function namesOf(folder) {
  const { newProgram } = await loadModules(folder, /^src\/cli\/program\.ts$/);
  const read = (path) => readFileSync(join(folder, path), 'utf8');
  const pages = ['README.md', ...pagesOf(folder)];
  return new Set([
    ...Object.keys(JSON.parse(read('package.json')).exports).map((it) => `the entry point ${it}`),
    ...[...LIBRARIES].flatMap(([source, name]) =>
      exportsOf(source, read(source)).map((it) => `${it} of ${name}`),
    ),
    ...commandLinesOf(newProgram(), 'odradek'),
    ...pages.flatMap((page) => read(page).match(OWN_NAME) ?? []),
  ]);
}

function pagesOf(folder) {
  return readdirSync(join(folder, 'docs'), { recursive: true })
    .filter((name) => name.endsWith('.md') && !name.startsWith('internals'))
    .map((name) => join('docs', name));
}

/** The names include types. */
function exportsOf(path, text) {
  const { staticExports } = parseSync(path, text).module;
  return staticExports.flatMap(({ entries }) => entries.map(({ exportName }) => exportName.name));
}

/** Returns each spelling of a command, alone and with each of its flags and choices. */
function commandLinesOf(command, line) {
  const options = command.options.flatMap(({ short, long, required, optional, argChoices = [] }) =>
    [short, long]
      .filter((flag) => flag !== undefined)
      .flatMap((flag) => [
        ...(required ? [] : [flag]),
        ...(required || optional ? [`${flag} VALUE`] : []),
        ...argChoices.map((choice) => `${flag} ${choice}`),
      ]),
  );
  return [
    line,
    ...options.map((option) => `${line} ${option}`),
    ...command.commands.flatMap((child) =>
      [child.name(), ...child.aliases()].flatMap((it) => commandLinesOf(child, `${line} ${it}`)),
    ),
  ];
}
