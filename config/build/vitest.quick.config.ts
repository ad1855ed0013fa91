/** The tests for the edit loop: the deterministic layers, the architecture rules and the manual. They need no build. */
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { ALONE, COMMON, SHARED_SETUP } from './vitest.config.ts';

const config: ViteUserConfig = defineConfig({
  test: {
    ...COMMON,
    isolate: false,
    setupFiles: SHARED_SETUP,
    maxWorkers: '100%',
    include: [
      'test/{base,protocol,broker}/**/*.test.ts',
      'test/*/core/**/*.test.ts',
      'test/{tidy,manual/docs}.test.ts',
    ],
    exclude: [...ALONE, '**/*.long.test.ts', 'test/broker/{admin,recorder,runtime}/**'],
  },
});

export default config;
