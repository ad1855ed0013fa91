/** The config of `npm test`. test/support/tier.ts describes what `npm run test:all` adds. */
import { hash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { BaseSequencer, type InlineConfig, type TestSpecification } from 'vitest/node';
import { IS_FULL_TIER } from '../../test/support/tier.ts';
import { isBuildCurrent } from './build-state.js';
import { compiledModules } from './compiled-modules.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The slowest files. They start first, because vitest has no recorded durations on a clean machine. */
const SLOWEST =
  /(crash-explorer|cluster\/seeds|transaction-simulation|test-cluster\.memory|route-access|\.long)\.test\.[jt]s$/;

const runsLongFiles = IS_FULL_TIER || process.argv.some((word) => word.includes('.long'));

/** The suites in these folders have their own runners. */
const SUITES = ['clients', 'install'];

/** Names that start with a dot are editors' lock files. */
const EXCLUDED = ['**/.*', `test/{${SUITES}}/**`, ...(runsLongFiles ? [] : ['**/*.long.*'])];

/** These files replace or reload modules, which works only for modules that vitest has transformed. */
const MOCKING = 'test/**/*.mocking{,.long}.test.{js,ts}';
/** These files measure memory, which the garbage of other files would distort. */
const MEASURING = 'test/**/*.memory{,.long}.test.{js,ts}';
/** The files that need their own process. `test/tidy.test.ts` fails if such a file lacks its mark. */
export const ALONE: string[] = [MOCKING, MEASURING];

/** Runs before each file in a shared process. */
export const SHARED_SETUP: string = 'test/support/shared-process.ts';

/** Coverage, `--changed` and watch mode need vitest's module graph of the sources. An outdated build is never tested. */
const needsSources =
  process.argv.some((word) => /^(--coverage|--changed|--watch$|-w$)/.test(word)) ||
  !process.argv.includes('run') ||
  !isBuildCurrent();
const plugins = needsSources ? [] : [compiledModules(root)];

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

export const COMMON: InlineConfig = {
  root,
  // The timeouts only catch hangs. The longest test takes half a minute on an idle machine.
  testTimeout: 600_000,
  hookTimeout: 600_000,
  expect: { poll: { timeout: 60_000 } },
  sequence: { sequencer: Sequencer },
  // Transforming modules dominates a short run, so the results are cached by content in node_modules.
  experimental: { fsModuleCache: true },
};

const config: ViteUserConfig = defineConfig({
  test: {
    ...COMMON,
    // There are more workers than CPUs, because many tests wait for timers and child processes.
    maxWorkers: availableParallelism() + 2,
    projects: [
      { test: { ...COMMON, name: 'mocking', include: [MOCKING], exclude: EXCLUDED } },
      { plugins, test: { ...COMMON, name: 'memory', include: [MEASURING], exclude: EXCLUDED } },
      // These files share a process per worker, because most of them run faster than a new process loads the broker.
      {
        plugins,
        test: {
          ...COMMON,
          name: 'shared',
          include: ['test/**/*.test.{js,ts}'],
          exclude: [...ALONE, ...EXCLUDED],
          setupFiles: SHARED_SETUP,
          isolate: false,
        },
      },
    ],
  },
});

export default config;
