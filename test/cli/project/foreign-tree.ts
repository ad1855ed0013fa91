/** A temporary project with files and links that are not Odradek's, beside a directory that nothing may change. */

import * as fs from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { expect } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';

/** Returns the paths of the files, links and directories below a directory. It follows no link. */
export function pathsBelow(directory: string): string[] {
  return fs.readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? [path, ...pathsBelow(path)] : [path];
  });
}

function contentOf(path: string): string {
  const stats = fs.lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return 'missing';
  if (stats.isSymbolicLink()) return `link to ${fs.readlinkSync(path)}`;
  return stats.isDirectory() ? 'directory' : fs.readFileSync(path, 'latin1');
}

/** Relative paths are relative to `project`. */
export class ForeignTree {
  readonly top: string = temporaryDirectory();
  readonly project: string = join(this.top, 'shop');
  private readonly outside = join(this.top, 'outside');
  private readonly kept: Set<string> = new Set();
  private readonly newPathByFolder: Map<string, string> = new Map();
  private targetCount = 0;

  constructor() {
    for (const it of [this.project, this.outside]) fs.mkdirSync(it);
  }

  /** Adds a user's file. */
  file(path: string, content = `the content of ${path}\n`): void {
    fs.writeFileSync(this.prepare(path), content);
    this.keep(path);
  }

  /** Declares that an existing file must not change. */
  keep(path: string): void {
    this.kept.add(this.prepare(path));
  }

  /** Puts links to files outside at these paths. Odradek may replace a link that has the name of one of its files. */
  linkFiles(...paths: string[]): void {
    for (const path of paths) {
      fs.writeFileSync(this.prepare(path), `the target of ${path}\n`);
      this.moveOutside(path);
    }
  }

  /** Adds a link whose target does not exist, and must not be created. */
  linkNothing(path: string): void {
    fs.symlinkSync(this.newTarget(), this.prepare(path), 'file');
  }

  /** Moves a file or a directory outside, and leaves a link in its place. */
  moveOutside(path: string): void {
    moveAndLink(this.prepare(path), this.newTarget());
  }

  /** Expects that a deleted partition has become stray, and looks for the user's files there from now on. */
  followToStray(partition: string): void {
    const path = resolve(this.project, partition);
    const strays = pathsBelow(dirname(path)).filter(
      (it) => it.startsWith(`${path}.`) && it.endsWith('-stray'),
    );
    expect(strays).toHaveLength(1);
    expect(fs.readdirSync(strays[0]!).filter((it) => it.endsWith('.log'))).toEqual([]);
    this.newPathByFolder.set(path, strays[0]!);
  }

  /** Returns the content of everything that must stay as it is. */
  contents(): Record<string, string> {
    const paths = [...this.kept, ...pathsBelow(this.outside)];
    const find = (it: string): string =>
      join(this.newPathByFolder.get(dirname(it)) ?? dirname(it), basename(it));
    return Object.fromEntries(paths.map((it) => [it, contentOf(find(it))]));
  }

  remove(): void {
    // Windows may keep the working directory of a process locked for a moment after its exit.
    fs.rmSync(this.top, { recursive: true, maxRetries: 5 });
  }

  private newTarget(): string {
    return join(this.outside, `target${++this.targetCount}`);
  }

  private prepare(path: string): string {
    const absolute = resolve(this.project, path);
    fs.mkdirSync(dirname(absolute), { recursive: true });
    return absolute;
  }
}

export function moveAndLink(path: string, target: string): void {
  fs.mkdirSync(dirname(target), { recursive: true });
  fs.renameSync(path, target);
  fs.symlinkSync(resolve(target), path, fs.statSync(target).isDirectory() ? 'junction' : 'file');
}
