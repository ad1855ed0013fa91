/**
 * Keeps the servers and tools of a container away from the host's files. They open files by path, so a setting that names
 * one gets a private copy of the container's file, under a name that is chosen here. Other settings that would reach
 * outside are refused.
 */

import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { RefusalError } from '../../interpreter/errors.ts';
import { findJavaProperty, JAAS_FILE_PROPERTY } from '../../platform/config/java-options.ts';
import { replaceFile } from '../../platform/files/replace-file.ts';
import {
  createTemporaryDirectory,
  keepTemporaryFile,
  restorePrivateDirectory,
} from '../../platform/files/temporary-files.ts';
import {
  jaasConfigText,
  type LoginModule,
  parseJaasConfig,
  parseJaasFile,
} from '../../protocol/sasl/jaas.ts';
import { KERBEROS_MODULE } from '../../protocol/sasl/login-modules.ts';
import { MissingFileError } from '../errors.ts';
import type { MemoryFiles } from '../image/memory-files.ts';
import type { Properties } from '../shell/machine.ts';

const FILE_SETTING = /(?:key|trust)store\.location$|oauthbearer\.assertion\.(?:\w+\.)*file$/;
const URL_SETTING = /\.endpoint\.url$/;
const PROVIDER_SETTING = /(?:^|\.)config\.providers$/;
const JAAS_SETTING = 'sasl.jaas.config';

export class Confinement {
  private readonly files: MemoryFiles;
  private path: string | null = null;
  /** The functions that stop keeping each file, by its path. */
  private readonly releases: Map<string, () => void> = new Map();

  constructor(files: MemoryFiles) {
    this.files = files;
  }

  /** A directory that only the user can enter. It exists from its first use until `close`. */
  get directory(): string {
    if (this.path === null || !restorePrivateDirectory(this.path))
      this.path = createTemporaryDirectory('odradek-container-');
    return this.path;
  }

  /** Replaces a file in the directory in one step, and returns its path. */
  write(name: string, content: Buffer | string): string {
    const path = join(this.directory, name);
    const write = (): void => replaceFile(path, content);
    write();
    this.releases.get(path)?.();
    this.releases.set(path, keepTemporaryFile(path, write));
    return path;
  }

  /** Returns the value that a setting must have on the host. */
  confine(key: string, value: string): string {
    const text = value.trim();
    if (text === '') return value;
    if (FILE_SETTING.test(key)) return this.copy(key, text);
    if (URL_SETTING.test(key) && text.startsWith('file:'))
      return pathToFileURL(this.copy(key, text.slice('file:'.length))).href;
    if (URL_SETTING.test(key) || PROVIDER_SETTING.test(key))
      throw new RefusalError(`it sets ${key}`);
    if (key.endsWith(JAAS_SETTING) && namesFiles(text))
      throw new RefusalError(`its ${key} uses Kerberos or a key store`);
    return value;
  }

  confineAll(properties: Properties): Map<string, string> {
    return new Map([...properties].map(([key, value]) => [key, this.confine(key, value)]));
  }

  /** Adds the login of the container's JAAS file. An empty one keeps the client from looking for the host's file. */
  withLogin(client: Properties, javaOptions: string | undefined): Map<string, string> {
    const usesSasl = /SASL/i.test(client.get('security.protocol') ?? '');
    if (!usesSasl || client.has(JAAS_SETTING)) return new Map(client);
    const [module] = this.readJaasFile(javaOptions)?.get('KafkaClient') ?? [];
    return new Map(client).set(
      JAAS_SETTING,
      module ? this.confine(JAAS_SETTING, jaasConfigText(module)) : '',
    );
  }

  readJaasFile(
    javaOptions: string | undefined,
  ): ReadonlyMap<string, readonly LoginModule[]> | null {
    const path = findJavaProperty(javaOptions, JAAS_FILE_PROPERTY)?.replace(/^=?(?:file:)?/, '');
    return path === undefined ? null : parseJaasFile(this.readText(JAAS_FILE_PROPERTY, path));
  }

  /** Returns the container's file that the setting `key` names. */
  readText(key: string, path: string): string {
    return this.files.readText(this.existing(key, path));
  }

  close(): void {
    for (const release of this.releases.values()) release();
    this.releases.clear();
    if (this.path !== null) rmSync(this.path, { recursive: true, force: true });
    this.path = null;
  }

  /** The name follows the content, so that a restarted server notices a new file. */
  private copy(key: string, path: string): string {
    const content = this.files.read(this.existing(key, path));
    return this.write(createHash('sha256').update(content).digest('hex').slice(0, 16), content);
  }

  private existing(key: string, given: string): string {
    const path = posix.resolve('/', given);
    if (this.files.has(path)) return path;
    throw new RefusalError(`its ${key} names ${path}, which was not copied into the container`, {
      cause: new MissingFileError(path),
    });
  }
}

function namesFiles(jaasConfig: string): boolean {
  try {
    const { name, options } = parseJaasConfig(jaasConfig);
    return (
      name === KERBEROS_MODULE ||
      [...options.keys()].some((it) => FILE_SETTING.test(it) || it === 'keyTab')
    );
  } catch {
    // The broker or service that reads this JAAS config reports its syntax error.
    return false;
  }
}
