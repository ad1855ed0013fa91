/**
 * The evidence that only a broker's process has died, so that its log directories have lost no write. The broker notes its
 * epochs in the lock file of each directory. The next process accepts them if every directory has the same lock file, the
 * same page cache, and a `meta.properties` that no restore has written again.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { DirectoryLocks } from '../../platform/files/directory-lock.ts';
import { pageCacheId } from '../../platform/files/page-cache.ts';

export interface KillEvidence {
  /** The broker epochs since which the log directories have lost no write. */
  intactEpochs: readonly number[];
}

export class LockFileEvidence implements KillEvidence {
  private readonly locks: DirectoryLocks;
  private readonly directories: readonly string[];
  private epochs: readonly number[] = [];

  constructor(locks: DirectoryLocks, directories: readonly string[]) {
    this.locks = locks;
    this.directories = directories.toSorted();
    const { note } = locks;
    const epochs = /^[\d,]+/.exec(note)?.[0].split(',').map(Number) ?? [];
    if (note !== '' && note === this.noteOf(epochs)) this.epochs = epochs;
    else locks.note = '';
  }

  get intactEpochs(): readonly number[] {
    return this.epochs;
  }

  set intactEpochs(epochs: readonly number[]) {
    if (epochs === this.epochs) return;
    this.epochs = epochs;
    this.locks.note = this.noteOf(epochs);
  }

  private noteOf(epochs: readonly number[]): string {
    if (epochs.length === 0 || this.locks.held.length < this.directories.length) return '';
    const stamps = this.directories.map(stampOf);
    return stamps.includes('') ? '' : `${epochs.join()} ${stamps.join(' ')}`;
  }
}

/** Returns '' if the directory can give no evidence. Unlike its modification time, a file's ctime cannot be restored. */
function stampOf(directory: string): string {
  try {
    const cacheId = pageCacheId(directory);
    const { ino, ctimeNs } = statSync(join(directory, 'meta.properties'), { bigint: true });
    return cacheId === '' ? '' : `${cacheId}:${ino}:${ctimeNs}`;
  } catch {
    return '';
  }
}
