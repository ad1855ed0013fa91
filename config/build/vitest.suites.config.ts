import { fileURLToPath } from 'node:url';
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { isBuildCurrent } from './build-state.js';
import { compiledModules } from './compiled-modules.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The config of the suites whose cases are Vitest files: connectors against real servers, npm's verdicts, and the console. */
const config: ViteUserConfig = defineConfig({
  plugins: isBuildCurrent() ? [compiledModules(root)] : [],
  test: {
    root,
    include: ['test/suites/{connect,install}/*.suite.ts', 'test/suites/console/*.browser.ts'],
    // The timeouts only catch hangs. A hook may have to install a server first.
    testTimeout: 300_000,
    hookTimeout: 900_000,
    expect: { poll: { timeout: 120_000 } },
    // The files of a run share one process, which loads the broker once. Connect's suite starts a run for each file.
    fileParallelism: false,
    isolate: false,
    experimental: { fsModuleCache: true },
  },
});

export default config;
