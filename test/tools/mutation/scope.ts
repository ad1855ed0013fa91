/** Narrows an area to its functions, to some of its files, or to its new lines. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../support/run.js';
import { type Area, sourcesOf } from './areas.ts';

export type Scope = {
  readonly area: string;
  readonly paths: readonly string[];
  readonly includes: (path: string, line: number) => boolean;
};

/** Returns `path:line` for each line of the sources that was added or changed after `commit`. */
function linesSince(commit: string): Set<string> {
  const diff = execFileSync('git', ['diff', '-U0', '-M', '--no-prefix', commit, '--', 'src'], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const lines = new Set<string>();
  let path = '';
  for (const [, file, first, count = 1] of diff.matchAll(
    /^(?:\+{3} (.*)|@@ \S+ \+(\d+)(?:,(\d+))?)/gm,
  )) {
    if (file !== undefined) path = file;
    else for (let n = 0; n < Number(count); n++) lines.add(`${path}:${Number(first) + n}`);
  }
  return lines;
}

/** Returns the first and the last line of each function or method with this name. The formatter makes their ends certain. */
function rangesOf(path: string, name: string): [number, number][] {
  const text = readFileSync(join(root, path), 'utf8');
  const header = `^( {2}|)(?:(?:export|private|async|get|function) )*${name}(?=[(<]).*[{(]$`;
  const lineAt = (index: number): number => text.slice(0, index).split('\n').length;
  const found = [...text.matchAll(new RegExp(`${header}[^]*?^\\1}$`, 'gm'))];
  if (found.length === 0) throw new Error(`${path} has no function ${name}`);
  return found.map(({ index, 0: code }) => [lineAt(index), lineAt(index + code.length)]);
}

function rangesByPath({ folder = 'broker', functions = {} }: Area): Map<string, number[][]> {
  return new Map(
    Object.entries(functions).map(([file, names]) => {
      const path = join('src', folder, file);
      return [path, names.split(' ').flatMap((name) => rangesOf(path, name))];
    }),
  );
}

export function scopesOf(
  areas: readonly Area[],
  sources: RegExp,
  since: string | undefined,
): Scope[] {
  const lines = since === undefined ? null : linesSince(since);
  return areas.map((area) => {
    const ranges = rangesByPath(area);
    return {
      area: area.name,
      paths: sourcesOf(area).filter((path) => sources.test(path)),
      includes: (path, line) =>
        (ranges.get(path)?.some(([first, last]) => first! <= line && line <= last!) ?? true) &&
        (lines?.has(`${path}:${line}`) ?? true),
    };
  });
}
