/** The config of `npm run test:all`. It sets `TEST_TIER` here, because npm scripts have no portable way to do so. */
import type { ViteUserConfig } from 'vitest/config';

process.env['TEST_TIER'] = 'all';
const config: ViteUserConfig = (await import('./vitest.config.ts')).default;

export default config;
