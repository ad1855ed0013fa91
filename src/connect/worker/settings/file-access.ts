/**
 * Decides which files a connector's config may name. Every Kafka client that can write to the config topic can submit a
 * config without validation, so the worker checks each config again before a plug-in or a client receives it.
 */

import { fileURLToPath } from 'node:url';
import { orElse } from '../../../base/or-else.ts';
import { UserError } from '../../../base/user-error.ts';
import { variableResolver } from '../../../platform/config/config-providers.ts';
import { isWithin, realPathOf } from '../../../platform/files/path-containment.ts';
import { cacheDirectory } from '../../../platform/optional-package.ts';
import { JaasError, parseJaasConfig } from '../../../protocol/sasl/jaas.ts';
import { kerberosFilePath } from '../../../protocol/sasl/login-modules.ts';
import type { Problem } from '../../data/config.ts';
import { ConnectConfigError } from '../../data/errors.ts';
import type { ConnectorPlugin, NamedFile } from '../../data/plugin.ts';
import type { FileRules, Properties, WorkerSettings } from './worker-settings.ts';

/** Kafka's names for key files and token files, which clients, converters and connectors use behind their prefixes. */
const KEY_STORE = /(?:^|\.)(?:key|trust)store\.location$/;
const ASSERTION_FILE = /(?:^|\.)oauthbearer\.assertion\.(?:\w+\.)*file$/;
const TOKEN_URL = /\.endpoint\.url$/;
const JAAS_CONFIG = /(?:^|\.)sasl\.jaas\.config$/;
/** Stands for the default credential cache, whose path depends on the worker's environment. */
const ANY_FILE = '/';
const JAVA_CODE = /\.(?:jar|zip|class)$/i;
const NO_FILES =
  'needs Docker: the connectors of a container that Odradek has replaced cannot use files';

export class FileAccess {
  /** Resolves `${provider:…}` variables. It throws for a file that a provider must not read. */
  readonly resolveVariables: (text: string) => string;
  private readonly rules: FileRules;
  private readonly javaPaths: readonly string[];
  private readonly providers: Properties;
  /** The real paths in the operator's connector files. They are kept apart, so that no connector can publish a key. */
  private readonly operatorData: Set<string> = new Set();
  private readonly operatorSecrets: Set<string> = new Set();

  constructor({
    files,
    configProviders,
    java,
  }: Pick<WorkerSettings, 'java' | 'files' | 'configProviders'>) {
    this.rules = files;
    this.javaPaths = java.pluginPath;
    this.providers = configProviders;
    this.resolveVariables = variableResolver(configProviders, (path, isListed) => {
      const refusal = this.refusalOf({ path, isSecret: true }, isListed);
      if (refusal !== null) throw new UserError(`${path} ${refusal}`);
    });
  }

  /** Allows the files that one of the operator's own connectors names. */
  allowFilesOf(plugin: ConnectorPlugin, config: Properties): void {
    const resolve = variableResolver(
      this.providers,
      (path) => void this.operatorSecrets.add(realPathOf(path)),
    );
    const resolved = new Map(config);
    for (const [name, value] of config) {
      try {
        resolved.set(name, resolve(value));
      } catch {
        // Validation reports the variable.
      }
    }
    for (const { path, isSecret } of [...keyFilesOf(resolved), ...filesIfValid(plugin, resolved)])
      for (const it of [path, path.trim()])
        (isSecret ? this.operatorSecrets : this.operatorData).add(realPathOf(it));
  }

  /** Returns a problem for each forbidden file of a resolved config. It leaves other mistakes to validation. */
  findProblems(plugin: ConnectorPlugin, config: Properties): Problem[] {
    if (this.rules.hasNoFiles) {
      // Without a path, a file connector would use the standard streams, and a query can attach a file to any SQLite database.
      if (plugin.className.includes('.FileStream'))
        return [{ key: 'file', message: `A file connector ${NO_FILES}` }];
      if (/^[^/]*sqlite/i.test(config.get('connection.url') ?? ''))
        return [{ key: 'connection.url', message: `SQLite ${NO_FILES}` }];
    }
    return this.problemsOf([...keyFilesOf(config), ...filesIfValid(plugin, config)]);
  }

  /** @throws {ConnectConfigError} If a resolved config names a forbidden file. */
  check(plugin: ConnectorPlugin, config: Properties): void {
    const [problem] = this.findProblems(plugin, config);
    if (problem !== undefined) throw new ConnectConfigError(problem.message, problem.key);
  }

  private problemsOf(files: readonly NamedFile[]): Problem[] {
    return files.flatMap((file) => {
      // Some readers trim a path, and others do not.
      const refusal =
        this.refusalOf(file, false) ?? this.refusalOf({ ...file, path: file.path.trim() }, false);
      return refusal === null
        ? []
        : [{ key: file.key, message: `The path in the setting "${file.key}" ${refusal}` }];
    });
  }

  private refusalOf({ path, isSecret }: Omit<NamedFile, 'key'>, isListed: boolean): string | null {
    const { allowedPaths, deniedPaths, confinedBecause, hasNoFiles } = this.rules;
    if (hasNoFiles) return NO_FILES;
    const realPath = realPathOf(path);
    const contains = (directory: string): boolean => isWithin(realPathOf(directory), realPath);
    if (deniedPaths.some(contains))
      return "is in the broker's data directory, which no connector may use";
    if (JAVA_CODE.test(realPath) && [...this.javaPaths, cacheDirectory(process.env)].some(contains))
      return 'would be loaded as a Java plug-in, so no connector may use it';
    if (confinedBecause === null || isListed || allowedPaths.some(contains)) return null;
    if ((isSecret ? this.operatorSecrets : this.operatorData).has(realPath)) return null;
    return (
      `is not allowed. Connectors are confined to allowed paths, because ${confinedBecause}. ` +
      "Add the directory to the worker's odradek.allowed.paths, or pass the connector's file on the command line"
    );
  }
}

function keyFilesOf(config: Properties): NamedFile[] {
  return [...config].flatMap(([key, value]) => {
    if (JAAS_CONFIG.test(key))
      return jaasFilesOf(value).map((path) => ({ key, path, isSecret: true }));
    const path =
      KEY_STORE.test(key) || ASSERTION_FILE.test(key)
        ? value
        : TOKEN_URL.test(key)
          ? pathOfFileUrl(value.trim())
          : '';
    return path.trim() === '' ? [] : [{ key, path, isSecret: true }];
  });
}

/** Returns the files of Kerberos' login module, and the key stores for a token endpoint. */
function jaasFilesOf(jaasConfig: string): string[] {
  try {
    const { options } = parseJaasConfig(jaasConfig);
    const usesCache = options.get('useTicketCache')?.toLowerCase() === 'true';
    const names = [options.get('keyTab'), usesCache && (options.get('ticketCache') || ANY_FILE)];
    const stores = [...options].flatMap(([name, path]) => (KEY_STORE.test(name) && path) || []);
    return [...names.flatMap((name) => (name ? [kerberosFilePath(name)] : [])), ...stores];
  } catch (error) {
    if (error instanceof JaasError) return [];
    throw error;
  }
}

function pathOfFileUrl(text: string): string {
  return orElse(() => fileURLToPath(text), '');
}

/** A config that the plug-in cannot parse names no file, because the plug-in does not run with it. */
function filesIfValid(plugin: ConnectorPlugin, config: Properties): readonly NamedFile[] {
  try {
    return plugin.files?.(plugin.config.parse(Object.fromEntries(config))) ?? [];
  } catch (error) {
    if (error instanceof ConnectConfigError) return [];
    throw error;
  }
}
