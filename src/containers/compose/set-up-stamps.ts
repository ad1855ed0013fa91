/** Remembers which set-up scripts have succeeded on a stack's data, so that a restart neither fails nor adds duplicates. */
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { replaceFile } from '../../platform/files/replace-file.ts';
import { findLogDirs } from '../../start/delete-data.ts';
import { brokerDataDirs } from './data-directory.ts';
import type { ComposeProject } from './file/project.ts';
import type { ComposeService } from './file/service.ts';
import { MountedFiles } from './mounted-files.ts';

export class SetUpStamps {
  private readonly dataDir: string;
  private readonly project: ComposeProject;

  constructor(dataDir: string, project: ComposeProject) {
    this.dataDir = dataDir;
    this.project = project;
  }

  has(service: ComposeService): boolean {
    const path = this.pathOf(service);
    // A cloned project can contain a link here, to any file or device.
    if (!lstatSync(path, { throwIfNoEntry: false })?.isFile()) return false;
    const [digest, ids = '', ...readPaths] = readFileSync(path, 'utf8').split(/\r?\n/);
    const present = this.directoryIds();
    return (
      ids.split(' ').every((it) => present.includes(it)) && digest === digestOf(service, readPaths)
    );
  }

  /** `readPaths` are the mounted files that the script has read. */
  add(service: ComposeService, readPaths: readonly string[]): void {
    replaceFile(
      this.pathOf(service),
      [digestOf(service, readPaths), this.directoryIds().join(' '), ...readPaths].join('\n'),
      { flush: true },
    );
  }

  private pathOf({ name }: ComposeService): string {
    return join(this.dataDir, `${name}.set-up`);
  }

  /** A directory gets a random id when it is formatted, whereas the Compose file may fix the cluster id. */
  private directoryIds(): string[] {
    const paths = findLogDirs(brokerDataDirs(this.dataDir, this.project)).map((it) =>
      join(it, 'meta.properties'),
    );
    return paths.flatMap((it) => /^directory\.id=(\S+)/m.exec(readFileSync(it, 'utf8'))?.[1] ?? []);
  }
}

function digestOf(service: ComposeService, readPaths: readonly string[]): string {
  const { image, entrypoint, command, hooks, healthCheck, workingDir, environment, mounts } =
    service;
  const texts = [...mounts.values()].filter((it) => 'content' in it);
  const hash = createHash('sha256').update(
    JSON.stringify([
      image,
      entrypoint,
      command,
      hooks,
      healthCheck,
      workingDir,
      [...environment].sort(),
      texts,
    ]),
  );
  const files = new MountedFiles(mounts);
  for (const path of readPaths) {
    hash.update(`${path}\0`).update(files.has(path) ? files.read(path) : 'missing');
    // A loop over `*.avsc` must run again for a new schema.
    const { dir, ext } = posix.parse(path);
    if (ext !== '.sh')
      hash.update(
        files
          .list(dir)
          .filter((it) => posix.extname(it) === ext)
          .sort()
          .join(),
      );
  }
  return hash.digest('hex');
}
