/**
 * Implements `app.start()` and `app.reset()`. This file is imported lazily, so that an application that only runs tests
 * does not load the Kafka client.
 */
import { join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { isObject } from '../../base/json/is-object.ts';
import { tryParseShortDuration } from '../../base/text/short-duration.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Client } from '../../client/client.ts';
import {
  DirectoryInUseError,
  type DirectoryLocks,
  lockDirectories,
} from '../../platform/files/directory-lock.ts';
import { TIMER_MAX_MS, waitAtMost } from '../../platform/timers.ts';
import type { RunningApplication } from '../api/running-application.ts';
import { DamagedStateError, StreamsError, TopologyError } from '../core/errors.ts';
import {
  allStores,
  changelogTopic,
  loopingDeadLetterTopics,
  type Topology,
} from '../core/plan/topology.ts';
import { importLmdb } from '../core/storage/lmdb-import.ts';
import { LsmEngine } from '../core/storage/lsm-engine.ts';
import { MemoryEngine } from '../core/storage/memory-engine.ts';
import { SplitEngine } from '../core/storage/split-engine.ts';
import type { Engine } from '../core/stores/engine.ts';
import { Options, toMs } from '../dsl/check-options.ts';
import { requireStore } from '../dsl/queryable-store.ts';
import { QueryRouter, queryLocally } from '../queries/query-router.ts';
import { QueryTransport } from '../queries/query-transport.ts';
import { Instance } from './instance.ts';
import { CONNECTION_OPTIONS, clientOptions, readSettings, type Settings } from './settings.ts';
import { StateDirectory } from './state-directory.ts';
import { metricsOf, statusOf } from './status.ts';
import { prepareTopics, resetApplication } from './topics.ts';

type Cleanup = () => unknown;

/**
 * Wraps an error in a `StreamsError`, unless it already is one, because the client's error classes are not exported.
 */
function publicError(cause: unknown): StreamsError {
  return cause instanceof StreamsError ? cause : new StreamsError(messageOf(cause), { cause });
}

export async function startInstance(
  topology: Topology,
  options: unknown,
): Promise<RunningApplication> {
  const cleanups: Cleanup[] = [];
  const cleanUp = async (): Promise<void> => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  };
  try {
    return await assemble(topology, options, cleanups, cleanUp);
  } catch (error) {
    await cleanUp();
    throw publicError(error);
  }
}

async function assemble(
  topology: Topology,
  options: unknown,
  cleanups: Cleanup[],
  cleanUp: () => Promise<void>,
): Promise<RunningApplication> {
  const settings = readSettings(topology, options);
  const { stateDir, queries, logger } = settings;
  for (const topic of loopingDeadLetterTopics(topology)) {
    logger.warn(
      `dead letter topic "${topic}" is also an input, so a record that always fails is processed in an endless loop`,
    );
  }
  const disk =
    stateDir === undefined
      ? null
      : await openOnDisk(join(stateDir, topology.applicationId), settings, cleanups);
  const engine = engineFor(topology, disk?.engine);
  const client = new Client(settings.client);
  cleanups.push(() => client.close());
  const layout = await prepareTopics(client, new Admin(client), topology, settings);
  const instance = new Instance(client, topology, layout, settings, engine);
  disk?.locks.keep(() =>
    instance.fail(new StreamsError(`another process has taken over ${stateDir}`)),
  );
  const transport = queries
    ? new QueryTransport(queries, (request) => queryLocally(instance, request))
    : null;
  cleanups.push(() => transport?.close());
  instance.membership.endpoint = (await transport?.listen()) ?? null;

  let ended!: Promise<void>;
  await new Promise<void>((resolve, reject) => {
    ended = instance.run(resolve).finally(cleanUp);
    ended.catch(reject);
  });
  const router = new QueryRouter(instance, topology, layout, transport);
  const close = (given?: unknown): Promise<boolean | undefined> => {
    const timeoutMs = closeTimeoutMs(given, settings);
    const done = ended.then(
      () => undefined,
      () => undefined,
    );
    instance.close();
    if (timeoutMs === null) return done;
    return waitAtMost(done, timeoutMs).then((isDone) => {
      if (!isDone) instance.abandon();
      return done.then(() => isDone);
    });
  };
  return {
    closed: ended.catch((error: unknown) => Promise.reject(publicError(error))),
    close: close as RunningApplication['close'],
    [Symbol.asyncDispose]: async () => void (await close()),
    pause: () => instance.setPaused(true),
    resume: () => instance.setPaused(false),
    query: (table, given) => {
      const timeoutMs = new Options('query()', given, ['timeout']).duration('timeout') ?? 30_000;
      return router.reader(
        requireStore('query()', table),
        Math.min(timeoutMs, TIMER_MAX_MS),
      ) as never;
    },
    status: () => statusOf(instance),
    metrics: () => metricsOf(instance, topology.applicationId),
  };
}

/**
 * Returns the timeout in the argument of `close`, or null. `close` is often passed as a listener, so no other argument
 * is an error, but one that looks like a timeout causes a warning.
 */
function closeTimeoutMs(given: unknown, { logger }: Settings): number | null {
  if (isObject(given) && given['timeout'] !== undefined)
    return toMs('the option "timeout" of close()', given['timeout']);
  const looksLikeTimeout = isObject(given)
    ? Object.keys(given).some((name) => name !== 'timeout' && /timeout/i.test(name))
    : Number(typeof given === 'string' ? tryParseShortDuration(given) : given) > 0;
  if (looksLikeTimeout)
    logger.warn("close() ignores its argument: pass a timeout as close({ timeout: '20s' })");
  return null;
}

/** Returns the engine that keeps each store where its option `storage` says. */
function engineFor(topology: Topology, disk: Engine | undefined): Engine {
  const storesIn = (storage: string) =>
    allStores(topology).filter((it) => it.settings?.storage === storage);
  const [onDisk] = storesIn('disk');
  if (disk === undefined && onDisk !== undefined) {
    throw new TopologyError(
      `store "${onDisk.name}" is kept on disk, so start() needs the option "stateDir"`,
    );
  }
  const inMemory = storesIn('memory');
  if (disk === undefined || inMemory.length === 0) return disk ?? new MemoryEngine();
  const topics = inMemory.map(
    (store) =>
      topology.globalTables.find((it) => it.store === store)?.source.topic ??
      changelogTopic(topology.applicationId, store),
  );
  const shared = topology.globalTables.find(
    (it) => topics.includes(it.source.topic) && !inMemory.includes(it.store),
  );
  if (shared !== undefined) {
    throw new TopologyError(
      `all global tables of topic "${shared.source.topic}" need the same option "storage"`,
    );
  }
  return new SplitEngine(new MemoryEngine(), disk, {
    isTableInMemory: (table) => inMemory.some(({ name }) => table.startsWith(`${name}/`)),
    isCheckpointInMemory: (partition) => topics.includes(partition.replace(/-\d+$/, '')),
  });
}

/**
 * Opens the on-disk state engine. Two instances in one directory would overwrite each other's state, so the directory
 * is locked.
 */
async function openOnDisk(
  directory: string,
  { logger }: Settings,
  cleanups: Cleanup[],
): Promise<{ engine: Engine; locks: DirectoryLocks }> {
  const locks = await lockDirectories([directory]).catch((cause: unknown) => {
    const advice =
      cause instanceof DirectoryInUseError ? '. Each instance needs its own "stateDir".' : '';
    throw new StreamsError(`cannot use the state directory: ${messageOf(cause)}${advice}`, {
      cause,
    });
  });
  cleanups.push(() => locks.release());
  const files = new StateDirectory(directory);
  cleanups.push(() => files.close());
  const engine = new LsmEngine(files);
  files.takeLmdbFile((file) => {
    logger.info(`converting the LMDB file in ${directory}`);
    try {
      importLmdb(file, engine);
      return true;
    } catch (error) {
      if (!(error instanceof DamagedStateError)) throw error;
      logger.warn(
        `the LMDB file in ${directory} is damaged (${error.message}), and is renamed to data.mdb.damaged. ` +
          'The state is restored from the changelogs.',
      );
      return false;
    }
  });
  return { engine, locks };
}

export async function reset(
  topology: Topology,
  given: unknown,
): Promise<{ deletedTopics: string[] }> {
  let client: Client | undefined;
  try {
    client = new Client(
      clientOptions(new Options('reset()', given, CONNECTION_OPTIONS), topology.applicationId),
    );
    return { deletedTopics: await resetApplication(new Admin(client), topology) };
  } catch (error) {
    throw publicError(error);
  } finally {
    await client?.close();
  }
}
