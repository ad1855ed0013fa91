/** Remembers which set-up scripts have succeeded on a stack's data, so that a restart neither fails nor adds duplicates. */
import { createHash } from 'node:crypto';
import { existsSync, lstatSync, mkdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { isObject } from '../../base/json/is-object.ts';
import { replaceFile } from '../../platform/files/replace-file.ts';
import { findLogDirs } from '../../start/delete-data.ts';
import type { StackTopic } from './cluster-topics.ts';
import { brokerDataDirs } from './data-directory.ts';
import type { ComposeProject } from './file/project.ts';
import type { ComposeService } from './file/service.ts';
import { shownPath } from './file/yaml-value.ts';
import { MountedFiles } from './mounted-files.ts';

/** The topics have a file of their own, because every line of a stamp counts when it is compared with the script. */
const TOPICS_SUFFIX = '-topics';

type RecordedTopics = {
  /** Empty if the stamp has no `-topics` file beside it. */
  readonly topics: readonly StackTopic[];
  /** Whether the topics belong to the version of the script that the stamp describes. */
  readonly isCurrent: boolean;
  /** What is wrong with the file, or null. */
  readonly damage: string | null;
};

export class SetUpStamps {
  private readonly dataDir: string;
  private readonly project: ComposeProject;
  private readonly stampDir: string;

  /** Files are written to `stampDir`. One that is missing there is read from `dataDir`, the other stored layout. */
  constructor(dataDir: string, project: ComposeProject, stampDir: string = dataDir) {
    this.stampDir = stampDir;
    this.dataDir = dataDir;
    this.project = project;
  }

  has(service: ComposeService): boolean {
    const [digest, ids = '', ...readPaths] = this.linesOf(service);
    const present = ids === '' ? [] : this.directoryIds();
    return (
      ids.split(' ').every((it) => present.includes(it)) &&
      digest === digestOf(service, readPaths.filter(Boolean))
    );
  }

  /** `readPaths` are the mounted files that the script has read, and `topics` those that it has left. */
  add(service: ComposeService, readPaths: readonly string[], topics: readonly StackTopic[]): void {
    const digest = digestOf(service, readPaths);
    this.writeTopics(service, topics, digest);
    const lines = [digest, this.directoryIds().join(' '), ...readPaths];
    this.write(stampName(service), lines.join('\n'));
  }

  readTopics(service: ComposeService): RecordedTopics {
    const path = this.find(stampName(service) + TOPICS_SUFFIX);
    const text = readRegularFile(path);
    const none = { topics: [], isCurrent: false, damage: null };
    if (text === null) return none;
    try {
      const { digest, topics } = parseTopics(text);
      return { topics, isCurrent: digest === this.linesOf(service)[0], damage: null };
    } catch (error) {
      return { ...none, damage: `${shownPath(path)} is damaged (${messageOf(error)})` };
    }
  }

  writeTopics(
    service: ComposeService,
    topics: readonly StackTopic[],
    digest: string = this.linesOf(service)[0]!,
  ): void {
    const text = `${JSON.stringify({ digest, topics }, null, 2)}\n`;
    this.write(stampName(service) + TOPICS_SUFFIX, text);
  }

  private linesOf(service: ComposeService): string[] {
    return (readRegularFile(this.find(stampName(service))) ?? '').split(/\r?\n/);
  }

  private find(name: string): string {
    return join(existsSync(join(this.stampDir, name)) ? this.stampDir : this.dataDir, name);
  }

  private write(name: string, text: string): void {
    mkdirSync(this.stampDir, { recursive: true });
    replaceFile(join(this.stampDir, name), text, { flush: true });
  }

  /** A directory gets a random id when it is formatted, whereas the Compose file may fix the cluster id. */
  private directoryIds(): string[] {
    const paths = findLogDirs(brokerDataDirs(this.dataDir, this.project)).map((it) =>
      join(it, 'meta.properties'),
    );
    return paths.flatMap((it) => /^directory\.id=(\S+)/m.exec(readFileSync(it, 'utf8'))?.[1] ?? []);
  }
}

function stampName({ name }: ComposeService): string {
  return `${name}.set-up`;
}

/** A cloned project can contain a link in place of the file, to any file or device. */
function readRegularFile(path: string): string | null {
  return lstatSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path, 'utf8') : null;
}

function parseTopics(text: string): { digest: string; topics: StackTopic[] } {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    throw new Error('it is not JSON');
  }
  const { digest, topics } = isObject(parsed) ? parsed : { digest: null, topics: null };
  if (typeof digest !== 'string' || !Array.isArray(topics))
    throw new Error('it has no digest or no list of topics');
  const invalid = topics.findIndex((it) => !isTopic(it));
  if (invalid >= 0) throw new Error(`its topic number ${invalid + 1} is invalid`);
  return { digest, topics };
}

/** The broker validates the rest. The limits are those of the fields in a CreateTopics request. */
function isTopic(value: unknown): value is StackTopic {
  if (!isObject(value)) return false;
  const { cluster, name, partitions, replicationFactor, config } = value;
  const isText = (it: unknown): boolean => typeof it === 'string';
  const isCount = (it: unknown, bits: number): boolean =>
    typeof it === 'number' && Number.isInteger(it) && it > 0 && it < 2 ** bits;
  return (
    isObject(config) &&
    [cluster, name, ...Object.values(config)].every(isText) &&
    isCount(partitions, 31) &&
    isCount(replicationFactor, 15)
  );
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
