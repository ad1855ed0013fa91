/**
 * The config of the tests that need only Node. `--mode all` selects the full tier (test/support/tier.ts), and `--mode quick`
 * the tests for the edit loop.
 */
import { hash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin, type ViteUserConfig } from 'vitest/config';
import { BaseSequencer, type InlineConfig, parseCLI, type TestSpecification } from 'vitest/node';
import { isDeterministic } from '../../test/layers.ts';
import { CpuReporter } from '../../test/support/cpu-reporter.ts';
import { PORTABLE_TITLES, POSIX_FILES } from '../../test/support/not-on-windows.ts';
import { isBuildCurrent } from './build-state.js';
import { compiledModules } from './compiled-modules.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The slowest files. They start first, because vitest has no recorded durations on a clean machine. */
const SLOWEST =
  /(connect-isolation|examples-process|entry-points|npm-setups|cluster\/seeds|test-cluster\.memory|route-access|\.long)\.test\.[jt]s$/;

const { filter, options } = parseCLI(['vitest', ...process.argv.slice(2)], {
  allowUnknownOptions: true,
});
const isFullTier = options.mode === 'all';
const runsLongFiles = isFullTier || filter.some((word) => word.includes('.long'));

// The tests bring their own certificates, and each child process would spend up to 60 ms on loading the machine's.
delete process.env['NODE_EXTRA_CA_CERTS'];

/** The suites in these folders have their own runners. */
const SUITES = ['clients', 'install'];

const isWindows = process.platform === 'win32';

/** Names that start with a dot are editors' lock files. */
const EXCLUDED = ['**/.*', `test/suites/{${SUITES}}/**`, ...(runsLongFiles ? [] : ['**/*.long.*'])];
if (isWindows) EXCLUDED.push(...POSIX_FILES);

/**
 * These files replace or reload modules, which works only for modules that vitest has transformed. It transforms all but the
 * deterministic layers, which have no I/O or clock to replace.
 */
const MOCKING = 'test/**/*.mocking{,.long}.test.{js,ts}';
/** These files measure memory, which the garbage of other files would distort. */
const MEASURING = 'test/**/*.memory{,.long}.test.{js,ts}';
/** The files that need their own process. `test/tidy.test.ts` fails if such a file lacks its mark. */
const ALONE = [MOCKING, MEASURING];

/** Runs before each file in a shared process. */
const SHARED_SETUP = 'test/support/shared-process.ts';

const CLEAN_UP = 'test/support/clean-up.ts';
const SETUP = ['test/support/cpu-time.ts', CLEAN_UP];

/** The compiler and the garbage collector otherwise take a third of the CPU time. */
const SHORT_RUN_FLAGS = [
  '--no-turbo-inlining',
  '--single-threaded-gc',
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  '--initial-old-space-size=768',
  '--no-flush-bytecode',
  // Node 26.15 can abort in `Buffer.copy`: "Lazy deopt after a fast API call with return value is unsupported".
  '--no-turbo-fast-api-calls',
];

/** Coverage, `--changed` and watch mode need vitest's module graph of the sources. An outdated build is never tested. */
const needsSources =
  process.argv.some((word) => /^(--coverage|--changed|--watch$|-w$)/.test(word)) ||
  !process.argv.includes('run') ||
  !isBuildCurrent();
const plugins = needsSources ? [] : [compiledModules(root)];
const mockingPlugins = needsSources ? [] : [compiledModules(root, isDeterministic)];
const execArgv = isFullTier || 'SEEDS' in process.env ? [] : SHORT_RUN_FLAGS;

/** A plugin adds the reporter, because `--reporter` replaces those of the config. */
const cpuTimes: Plugin = {
  name: 'cpu-times',
  configureVitest: ({ vitest }) => void vitest.config.reporters.unshift(new CpuReporter()),
};

class Sequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { shuffle, seed } = this.ctx.config.sequence;
    const rank = ({ moduleId }: TestSpecification): string => {
      if (shuffle) return hash('sha1', `${seed}${moduleId.slice(root.length)}`);
      return SLOWEST.test(moduleId) ? '0' : '1';
    };
    // Each project stays together, because a shared process ends when the next file belongs to another project.
    const key = (file: TestSpecification): string => `${file.project.name} ${rank(file)}`;
    return (await super.sort(files)).sort((a, b) => key(a).localeCompare(key(b)));
  }
}

const COMMON: InlineConfig = {
  root,
  setupFiles: SETUP,
  ...(isWindows && { testNamePattern: PORTABLE_TITLES }),
  env: { TEST_TIER: isFullTier ? 'all' : 'short' },
  // The timeouts only catch hangs. The longest test takes half a minute on an idle machine.
  testTimeout: 600_000,
  hookTimeout: 600_000,
  expect: { poll: { timeout: 60_000 } },
  sequence: { sequencer: Sequencer },
  // Transforming modules dominates a short run, so the results are cached by content in node_modules.
  experimental: { fsModuleCache: true },
};

const whole = defineConfig({
  test: {
    ...COMMON,
    // There are more workers than cores, because many tests wait for timers and child processes.
    maxWorkers: availableParallelism() + 2,
    projects: [
      {
        plugins: mockingPlugins,
        test: { ...COMMON, name: 'mocking', include: [MOCKING], exclude: EXCLUDED, execArgv },
      },
      { plugins, test: { ...COMMON, name: 'memory', include: [MEASURING], exclude: EXCLUDED } },
      // These files share a process per worker, because most of them run faster than a new process loads the broker.
      {
        plugins: [...plugins, cpuTimes],
        test: {
          ...COMMON,
          name: 'shared',
          include: ['test/**/*.test.{js,ts}'],
          exclude: [...ALONE, ...EXCLUDED],
          setupFiles: [...SETUP, SHARED_SETUP],
          isolate: false,
          execArgv,
        },
      },
    ],
  },
});

/** The base, the protocol, the cores, the architecture rules and the manual. They need no build. */
const quick = defineConfig({
  test: {
    ...COMMON,
    isolate: false,
    setupFiles: [CLEAN_UP, SHARED_SETUP],
    maxWorkers: '100%',
    include: [
      'test/{base,protocol}/**/*.test.{js,ts}',
      'test/*/core/**/*.test.{js,ts}',
      // The broker's other tests take minutes together, so they run only by name.
      ...(filter.length > 0 ? ['test/broker/**/*.test.{js,ts}'] : []),
      'test/{tidy,manual/docs}.test.ts',
    ],
    exclude: [...ALONE, ...EXCLUDED, 'test/broker/{admin,damage,recorder,runtime}/**'],
  },
});

const config: ViteUserConfig = options.mode === 'quick' ? quick : whole;

export default config;
