/**
 * Implements `app.start()` and `app.reset()`. This file is imported lazily, so that an application that only runs tests
 * does not load the Kafka client.
 */
import { join } from 'node:path';
import { messageOf } from '../../base/error-message.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Client } from '../../client/client.ts';
import {
  DirectoryInUseError,
  type DirectoryLocks,
  lockDirectories,
} from '../../platform/files/directory-lock.ts';
import { TIMER_MAX_MS, waitAtMost } from '../../platform/timers.ts';
import type { RunningApplication } from '../api/running-application.ts';
import { StreamsError } from '../core/errors.ts';
import type { Topology } from '../core/plan/topology.ts';
import type { Engine } from '../core/stores/engine.ts';
import { MemoryEngine } from '../core/stores/memory-engine.ts';
import { Options, toMs } from '../dsl/check-options.ts';
import { requireStore } from '../dsl/queryable-store.ts';
import { QueryRouter, queryLocally } from '../queries/query-router.ts';
import { QueryTransport } from '../queries/query-transport.ts';
import { Instance } from './instance.ts';
import { LmdbEngine } from './lmdb-engine.ts';
import { CONNECTION_OPTIONS, clientOptions, readSettings } from './settings.ts';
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
  const { stateDir, queries } = settings;
  const disk =
    stateDir === undefined
      ? null
      : await openOnDisk(join(stateDir, topology.applicationId), cleanups);
  const client = new Client(settings.client);
  cleanups.push(() => client.close());
  const layout = await prepareTopics(client, new Admin(client), topology, settings);
  const instance = new Instance(
    client,
    topology,
    layout,
    settings,
    disk?.engine ?? new MemoryEngine(),
  );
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
  // `close` is often passed as a signal listener, so any argument without `timeout` is ignored.
  const close = (given?: { readonly timeout?: unknown }): Promise<boolean | undefined> => {
    const timeoutMs =
      given?.timeout === undefined ? null : toMs('the option "timeout" of close()', given.timeout);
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
 * Opens the on-disk state engine. Two instances in one directory would overwrite each other's state, so the directory
 * is locked.
 */
async function openOnDisk(
  directory: string,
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
  const engine = new LmdbEngine(directory);
  cleanups.push(() => engine.close());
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
