/** `odradek start --brokers 3 --testing`: runs a cluster in this process, with one admin server for the testing API. */
import { resolve } from 'node:path';
import { exitIfOutputIsStuck } from '../../platform/process/non-blocking-output.ts';
import { LazyPinoLogger } from '../../platform/process/pino-logger.ts';
import { DEFAULT_PORT } from '../../protocol/config/endpoints.ts';
import { DEFAULT_DATA_DIR, userProperties } from '../../start/node-properties.ts';
import type { ClusterSnapshot } from '../../testing/cluster/cluster-snapshot.ts';
import type { FindConnect, FindRegistry } from '../../testing/http/test-target.ts';
import { startTestingCluster, type TestingCluster } from '../../testing/http/testing-cluster.ts';
import { startupWarnings, toUserError, unusedDataDirWarnings } from './node-config.ts';
import { ServiceGroup } from './service-group.ts';
import { stopOnSignals, stopWithOwner } from './shutdown.ts';
import { announceWith, type StartOptions, startersOf } from './start.ts';

export async function runTestingCluster(
  options: StartOptions,
  brokers: number,
  from: ClusterSnapshot | undefined,
): Promise<void> {
  const logger = new LazyPinoLogger({ level: options.logLevel, fd: 2, pretty: false });
  for (const warning of unusedDataDirWarnings(options)) logger.warn(warning);
  const dataDir = options.memory === true ? undefined : (options.dataDir ?? DEFAULT_DATA_DIR);
  let group: ServiceGroup | null = null;
  const findRegistry: FindRegistry = () => group?.findRegistry(options.certificate?.ca) ?? null;
  const findConnect: FindConnect = () => group?.findConnect() ?? null;
  const starting = launch(options, { brokers, dataDir, from, findRegistry, findConnect }).then(
    async (cluster) => {
      group = new ServiceGroup(cluster);
      const lines = await group.start(await startersOf(options, null), cluster.config, logger);
      return { cluster, lines, services: group };
    },
  );
  let stopping: Promise<void> | null = null;
  const owned = {
    // A shutdown that is requested during startup waits for it. A failed startup has nothing to stop.
    stop: (): Promise<void> => {
      stopping ??= starting.then(
        ({ services }) => services.stop().finally(exitIfOutputIsStuck),
        () => {},
      );
      return stopping;
    },
  };
  stopWithOwner(owned, options);
  stopOnSignals(owned, logger);
  const { cluster, lines, services } = await starting;
  const { adminUrl, config } = cluster;
  announceWith(options, {
    ...services.urls,
    brokers: cluster.brokers.map(({ nodeId, bootstrapServers }) => ({ nodeId, bootstrapServers })),
    dataDirs: dataDir === undefined ? null : [resolve(dataDir)],
    adminUrl,
    consoleUrl: config.boolean('odradek.console') ? adminUrl : null,
    warnings: [...startupWarnings(config, options), ...services.warnings],
    lines,
  });
}

type Layout = {
  readonly brokers: number;
  readonly dataDir: string | undefined;
  readonly from: ClusterSnapshot | undefined;
  readonly findRegistry: FindRegistry;
  readonly findConnect: FindConnect;
};

async function launch(options: StartOptions, layout: Layout): Promise<TestingCluster> {
  const { host, port = options.defaultPort ?? DEFAULT_PORT, ports, logLevel, record } = options;
  const { clusterSecurity: security, startupLogLevel = logLevel } = options;
  const { dataDir, from, ...rest } = layout;
  try {
    return await startTestingCluster({
      ...rest,
      ...(host !== undefined && { host }),
      ...(dataDir !== undefined && { dataDir }),
      ...(from !== undefined && { from }),
      ...(record !== undefined && { record }),
      logLevel,
      ...(ports !== undefined && { ports }),
      settings: { firstPort: ports === undefined ? port : 0, security, startupLogLevel },
      properties: userProperties(options),
    });
  } catch (error) {
    throw toUserError(error, options);
  }
}
