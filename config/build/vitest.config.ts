import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** The slowest files, longest first. They start first, because vitest has no recorded durations on a clean machine. */
const LONG = [
  'test/broker/log/crash-explorer.test.ts',
  'test/simulator/cluster-seeds.test.ts',
  'test/broker/log/compaction.test.ts',
  'test/simulator/transaction-simulation.test.ts',
  'test/broker/log/crash.test.ts',
  'test/protocol/fuzz.test.ts',
  'test/simulator/quorum.test.ts',
  'test/broker/replication/move-directories.test.ts',
  'test/simulator/simulation.test.ts',
  'test/broker/core/controller/record-limits.test.ts',
  'test/broker/core/group/consumer-simulation.test.ts',
  'test/broker/core/group/group-simulation.test.ts',
  'test/broker/core/controller/controller-simulation.test.ts',
  'test/broker/log/damaged-files.test.ts',
];

/**
 * The files that need their own process, because they use child processes, sockets or the environment, or measure
 * memory.
 */
export const ALONE: readonly string[] = [
  ...LONG,
  'test/{cli,client,connect,http,platform,rest,services,start,testing}/**/*.test.ts',
  'test/broker/{admin,runtime}/**/*.test.ts',
  'test/broker/recorder/recording-held-open.test.ts',
  'test/manual/{getting-started,sample-types}.test.ts',
  'test/schema/*.test.ts',
  'test/schema-registry/http/*.test.ts',
  'test/streams/{runtime,registry,examples,lmdb-engine,simulation,streams-group}.test.{js,ts}',
  'test/broker/server/hostile-requests.test.ts',
  'test/protocol/{compression,wire-budget,wire-dense-frames}.test.ts',
];

const NOT_HERE = ['test/{clients,install}/**', 'node_modules/**'];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const at = LONG.findIndex((path) => moduleId.endsWith(path));
      return at < 0 ? LONG.length : at;
    };
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

const config: ViteUserConfig = defineConfig({
  test: {
    root: fileURLToPath(new URL('../..', import.meta.url)),
    // The timeout only catches hangs. The longest test takes half a minute on an idle machine.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // By default vitest leaves one CPU unused, which is half of a small machine.
    maxWorkers: availableParallelism(),
    sequence: { sequencer: LongestFirst },
    // Transforming modules dominates a short run, so the results are cached by content in node_modules.
    experimental: { fsModuleCache: true },
    projects: [
      { extends: true, test: { name: 'alone', include: [...ALONE], exclude: NOT_HERE } },
      {
        extends: true,
        // These files share a process, because most of them run faster than a new process can load the broker.
        test: {
          name: 'shared',
          isolate: false,
          include: ['test/**/*.test.ts', 'test/streams/*.test.js'],
          exclude: [...NOT_HERE, ...ALONE],
        },
      },
    ],
  },
});

export default config;
