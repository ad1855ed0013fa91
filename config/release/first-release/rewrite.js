// Applies passages.txt, whose first lines describe its format.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pythonVersion, root, version } from '../files.js';

/** @typedef {{ repository: string, group: string }} Names */
/** @typedef {{ paths: string[], before: string, after: string, line: number }} Passage */

const PASSAGES = 'config/release/first-release/passages.txt';
const REPOSITORY = /^[a-z\d]+(?:-+[a-z\d]+)*\/\w[\w.-]*(?<!\.|\.git)$/i;
const GROUP = /^[a-z]+(?:\.[\w-]+)+$/;

/**
 * Returns the published text of each file that has a passage, by path. Writes nothing.
 * @param {Names} names
 * @throws If a name is invalid, or if a file lacks one of its passages.
 */
export function rewrittenFiles(names) {
  const values = valuesOf(names);
  /** @type {(text: string) => string} */
  const filled = (text) => text.replace(/\{\w+\}/g, (name) => values.get(name) ?? name);
  /** @type {Map<string, string>} */
  const files = new Map();
  const problems = [];
  for (const { paths, before, after, line } of parsePassages(read(PASSAGES))) {
    const pattern = patternOf(filled(before));
    for (const path of paths) {
      const text = files.get(path) ?? read(path);
      if (text.search(pattern) < 0)
        problems.push(`${path} lacks the passage of ${PASSAGES}:${line}: update that passage`);
      files.set(
        path,
        text.replace(pattern, () => filled(after)),
      );
    }
  }
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return files;
}

/** @param {Names} names */
function valuesOf({ repository, group }) {
  if (!REPOSITORY.test(repository))
    throw new Error(`invalid --repository "${repository}": expected OWNER/NAME, as on GitHub`);
  if (!GROUP.test(group))
    throw new Error(`invalid --group "${group}": expected a namespace such as io.github.OWNER`);
  const [owner, name] = repository.split('/');
  const account = owner?.toLowerCase();
  return new Map([
    ['{repository}', repository],
    ['{group}', group],
    ['{url}', `https://github.com/${repository}`],
    ['{site}', `https://${account}.github.io/${name}/`],
    ['{module}', `github.com/${repository}/odradektest`],
    ['{image}', `ghcr.io/${account}/odradek`],
    ['{chart}', `oci://ghcr.io/${account}/charts/odradek`],
    ['{version}', version],
    ['{pythonVersion}', pythonVersion()],
  ]);
}

/** @param {string} path */
function read(path) {
  return readFileSync(join(root, path), 'utf8').replaceAll('\r\n', '\n');
}

/**
 * Matches the text however its words are spaced or wrapped.
 * @param {string} text
 */
function patternOf(text) {
  const escaped = text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
  return new RegExp(escaped.replace(/(?<=\S)\s+(?=\S)/g, '\\s+'), 'g');
}

/** @param {string} text */
function parsePassages(text) {
  /** @type {Passage[]} */
  const passages = [];
  /** @type {string[]} */
  let paths = [];
  const tokens = /^(?:@ (.+)\n|((?:-(?: .*)?\n)+)((?:\+(?: .*)?\n)+)|#.*\n|(.+))/gm;
  /** @type {(lines: string) => string} */
  const unmarked = (lines) => lines.replace(/^[-+] ?/gm, '').slice(0, -1);
  for (const { 1: files, 2: before, 3: after = '', 4: other, index } of text.matchAll(tokens)) {
    const line = text.slice(0, index).split('\n').length;
    if (other !== undefined) throw new Error(`${PASSAGES}:${line} is not part of a passage`);
    if (files !== undefined) paths = files.split(' ');
    if (before !== undefined)
      passages.push({ paths, before: unmarked(before), after: unmarked(after), line });
  }
  return passages;
}
