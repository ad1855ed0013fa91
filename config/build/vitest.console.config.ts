import { fileURLToPath } from 'node:url';
import { defineConfig, type ViteUserConfig } from 'vitest/config';

/** The config of `npm run suite -- console`, which tests the console's pages in a browser. */
const config: ViteUserConfig = defineConfig({
  test: {
    root: fileURLToPath(new URL('../..', import.meta.url)),
    include: ['test/console/*.browser.ts'],
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    // The files run sequentially in one process, which loads the broker once from the module cache.
    fileParallelism: false,
    isolate: false,
    experimental: { fsModuleCache: true },
  },
});

export default config;
