/**
 * A worker's Java plug-ins: finds them in `plugin.path`, and owns the JVM that runs them all. The JVM starts when it is
 * first needed, and again after it has failed. Only an alias or a listing needs a scan of the jars.
 */

import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { installedPluginsDirectory } from '../../platform/java/connect-jars.ts';
import { nowMs } from '../../platform/real-time.ts';
import { SerialQueue } from '../../platform/serial-queue.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { latestFirst } from '../core/plugin-version.ts';
import { ConnectError } from '../data/errors.ts';
import { type AnyPlugin, HostError } from '../data/hosted-plugin.ts';
import { JavaInstance } from './java-instance.ts';
import { type Description, javaPlugin } from './java-plugin.ts';
import { Jvm } from './jvm.ts';
import { prepareHost } from './prepare-host.ts';
import { kafkaWorkerAdvice } from './worker-internals.ts';

export type JavaSettings = {
  /** `plugin.path`, as absolute paths. */
  readonly pluginPath: readonly string[];
  /** `odradek.java.prefer`: class names, which may end in `*`. */
  readonly preferred: readonly string[];
  /** `odradek.java.options`. */
  readonly options: readonly string[];
  /** `odradek.java.timeout.ms`. */
  readonly timeoutMs: number;
  /** The worker's brokers, for the command that a message suggests. */
  readonly bootstrapServers?: string;
};

/** The location of Kafka's own transforms and converters. */
const CLASS_PATH = '';
const ARCHIVE = /\.(?:jar|zip)$/i;
/** Health checks list the plug-ins, so a listing neither waits long for a scan nor repeats a failure at once. */
const LISTING_TIMEOUT_MS = 60_000;
const LISTING_BACKOFF_MS = 300_000;

export class JavaPlugins {
  readonly settings: JavaSettings;
  private readonly logger: BrokerLogger;
  private readonly environment: NodeJS.ProcessEnv;
  private readonly pluginByClass: Map<string, AnyPlugin> = new Map();
  /** The locations that existed when each class was loaded. */
  private readonly searchedByClass: Map<string, readonly string[]> = new Map();
  private readonly classesByLocation: Map<string, readonly string[]> = new Map();
  private readonly warnings: Set<string> = new Set();
  private readonly scans: SerialQueue = new SerialQueue();
  private readonly closing: AbortController = new AbortController();
  private listingRetryAtMs = -Infinity;
  /** The load that all current listings share. */
  private listing: Promise<void> | null = null;
  /** Each of these ends the wait of one listing. */
  private readonly waitingListings: Set<() => void> = new Set();
  private isDownloading = false;
  private jvm: Jvm | null = null;
  private starting: Promise<Jvm> | null = null;

  constructor(settings: JavaSettings, logger: BrokerLogger, environment: NodeJS.ProcessEnv) {
    this.settings = settings;
    this.logger = logger;
    this.environment = environment;
  }

  /** The plug-ins that have been found so far. */
  get loaded(): AnyPlugin[] {
    return [...this.pluginByClass.values()];
  }

  isPreferred(className: string): boolean {
    return this.settings.preferred.some((it) => matches(it, className));
  }

  checkPreferred(builtInClasses: readonly string[]): void {
    for (const pattern of this.settings.preferred) {
      if (!builtInClasses.some((it) => matches(pattern, it)))
        this.warnOnce(
          `odradek.java.prefer: ${pattern} matches no built-in class, and has no effect`,
        );
    }
  }

  /**
   * Returns the latest version of a class, or null if no location has it. Throws if it cannot be loaded.
   *
   * @param location Is searched even if it was installed after the class had been found elsewhere.
   */
  async find(className: string, location: string = CLASS_PATH): Promise<AnyPlugin | null> {
    const isKnown = (): boolean => this.searchedByClass.get(className)?.includes(location) === true;
    if (isKnown()) return this.pluginByClass.get(className)!;
    const locations = await this.locations();
    if (locations.length === 0 && !this.isPreferred(className)) return null;
    const plugin =
      (await this.load(className, locations)) ?? (await this.load(className, [CLASS_PATH]));
    if (plugin !== null && !isKnown()) {
      this.pluginByClass.set(className, plugin);
      this.searchedByClass.set(className, [...locations, location, CLASS_PATH]);
    }
    return this.pluginByClass.get(className) ?? null;
  }

  /** Like `find`, for a class that is also built in. It starts no JVM without Java files, and only warns of a failure. */
  async findInstalled(className: string): Promise<AnyPlugin | null> {
    const candidates = await Promise.all((await this.locations()).map(mayHoldClasses));
    if (!candidates.includes(true)) return null;
    return this.find(className).catch((error: unknown) => {
      this.warnOnce(
        `the built-in ${className} is used, because Java cannot load it: ${messageOf(error)}`,
      );
      return null;
    });
  }

  /** Returns the names of all plug-in classes in `plugin.path`. */
  classNames(): Promise<string[]> {
    return this.scans.run(async () => {
      for (const location of await this.locations()) {
        if (this.classesByLocation.has(location) || !(await mayHoldClasses(location))) continue;
        const jvm = await this.runningJvm();
        try {
          this.classesByLocation.set(location, await inspect(jvm, location, '', 'scan'));
        } catch (error) {
          if (error instanceof HostError) throw error;
          this.warnOnce(`cannot scan ${location} for plug-ins: ${messageOf(error)}`);
        }
      }
      return [...new Set([...this.classesByLocation.values()].flat())];
    });
  }

  /**
   * Loads all plug-ins. Like Kafka, it logs those that cannot be loaded. If the host's jars must be downloaded first, it
   * returns at once, and the plug-ins load in the background.
   */
  async loadAll(): Promise<void> {
    if (this.jvm === null && nowMs() < this.listingRetryAtMs) return;
    this.listing ??= this.loadEach().finally(() => {
      this.listing = null;
      this.releaseListings();
    });
    if (!this.isDownloading) {
      const released = new Promise<void>((resolve) => this.waitingListings.add(resolve));
      if (!(await waitAtMost(released, LISTING_TIMEOUT_MS)))
        this.failListing('they are still loading');
    }
    if (this.isDownloading) this.failListing("the Java host's jars are still being downloaded");
  }

  warnOnce(message: string): void {
    if (!this.warnings.has(message)) this.logger.warn(message);
    this.warnings.add(message);
  }

  async close(): Promise<void> {
    this.closing.abort();
    await this.starting?.catch(() => {});
    await this.jvm?.close();
  }

  private async loadEach(): Promise<void> {
    const skip = (error: unknown): [] => {
      if (!this.closing.signal.aborted) this.failListing(messageOf(error));
      return [];
    };
    for (const className of await this.classNames().catch(skip))
      await this.find(className).catch(skip);
  }

  private failListing(reason: string): void {
    this.listingRetryAtMs = nowMs() + LISTING_BACKOFF_MS;
    this.warnOnce(`the list of Java plug-ins is incomplete: ${reason}`);
  }

  private releaseListings(): void {
    for (const release of this.waitingListings) release();
    this.waitingListings.clear();
  }

  private async load(className: string, locations: readonly string[]): Promise<AnyPlugin | null> {
    const jvm = await this.runningJvm();
    const found: AnyPlugin[] = [];
    const failures: Error[] = [];
    for (const location of locations) {
      try {
        const description = await inspect<Description | null>(jvm, location, className, 'describe');
        if (description !== null)
          found.push(javaPlugin(location, className, description, () => this.runningJvm()));
      } catch (cause) {
        if (cause instanceof HostError) throw cause;
        failures.push(loadError(className, location, cause as Error));
      }
    }
    if (found.length === 0 && failures.length > 0) throw failures.at(-1);
    for (const { message } of failures)
      this.warnOnce(`${message}. The worker uses the class from another location`);
    for (const plugin of found.sort(latestFirst)) Object.assign(plugin, { copies: found });
    return found[0] ?? null;
  }

  /** As in Kafka, each directory and each archive in an entry of `plugin.path` is one location. */
  private async locations(): Promise<string[]> {
    const locations = new Set<string>();
    for (const entry of [
      ...this.settings.pluginPath,
      installedPluginsDirectory(this.environment),
    ]) {
      const all = await readdir(entry).catch(({ code, message }: NodeJS.ErrnoException) => {
        if (code !== 'ENOENT' && !ARCHIVE.test(entry))
          this.warnOnce(`cannot read plugin.path: ${message}`);
        return [];
      });
      const names = all.filter((name) => !name.startsWith('.'));
      for (const path of ARCHIVE.test(entry)
        ? [entry]
        : names.sort().map((name) => join(entry, name))) {
        const found = await stat(path).catch(() => null);
        if (found !== null && (found.isDirectory() || ARCHIVE.test(path))) locations.add(path);
      }
    }
    return [...locations];
  }

  /** Returns a JVM that knows the current locations, because a plug-in may load a class from any of them. */
  private async runningJvm(): Promise<Jvm> {
    const [jvm, locations] = await Promise.all([this.ensureJvm(), this.locations()]);
    await jvm.call({ target: 0, method: 'locations', args: { locations } });
    return jvm;
  }

  private async ensureJvm(): Promise<Jvm> {
    if (this.closing.signal.aborted) throw new HostError('The worker is shutting down');
    if (this.jvm?.failure === null) return this.jvm;
    this.starting ??= this.startJvm().finally(() => {
      this.starting = null;
      this.isDownloading = false;
    });
    return this.starting;
  }

  private async startJvm(): Promise<Jvm> {
    const { settings, environment, logger } = this;
    const host = await prepareHost(environment, (text) => logger.info(text), {
      signal: this.closing.signal,
      onDownload: (text) => {
        logger.info(text);
        this.isDownloading = true;
        this.releaseListings();
      },
    });
    this.jvm = await Jvm.start(host, {
      environment,
      logger,
      ...settings,
      kafkaWorkerAdvice: kafkaWorkerAdvice(
        settings.pluginPath.filter(existsSync),
        settings.bootstrapServers,
      ),
    });
    return this.jvm;
  }
}

/** Returns false for a directory without Java files. Links, archives and unreadable paths are left to the JVM. */
async function mayHoldClasses(path: string): Promise<boolean> {
  const entries = await readdir(path, { withFileTypes: true }).catch(() => null);
  if (entries === null) return true;
  for (const entry of entries) {
    const { name } = entry;
    if (entry.isSymbolicLink() || ARCHIVE.test(name) || name.endsWith('.class')) return true;
    if (entry.isDirectory() && (await mayHoldClasses(join(path, name)))) return true;
  }
  return false;
}

function matches(pattern: string, className: string): boolean {
  return pattern.endsWith('*') ? className.startsWith(pattern.slice(0, -1)) : className === pattern;
}

function inspect<Result>(
  jvm: Jvm,
  location: string,
  className: string,
  method: string,
): Promise<Result> {
  const spec = {
    role: 'inspector',
    location,
    className,
    config: {},
    label: method,
    secrets: [],
  } as const;
  return new JavaInstance(jvm, spec).callOnce(method);
}

function loadError(className: string, location: string, cause: Error): ConnectError {
  const reason = cause.message;
  const advice = reason.includes('NoClassDefFoundError')
    ? '. A plug-in and its libraries must be in one sub-directory of plugin.path, as "odradek install" arranges them'
    : '';
  return new ConnectError(`Cannot load ${className} from ${location}: ${reason}${advice}`);
}
