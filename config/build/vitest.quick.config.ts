/** The tests for the edit loop: the deterministic layers, the architecture rules and the manual. They need no build. */
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import all, { ALONE } from './vitest.config.ts';

const QUICK = [
  'test/{base,protocol,broker}/**/*.test.ts',
  'test/*/core/**/*.test.ts',
  'test/{tidy,manual/docs}.test.ts',
];

/** Files that take several seconds each. `npm test` runs them. */
const SLOW = [
  'test/**/*-simulation.test.ts',
  'test/broker/recorder/**',
  'test/broker/log/{model,cleaner-configs}.test.ts',
  'test/broker/security/authorization/authorization.test.ts',
  'test/broker/inspect/open-requests.test.ts',
  'test/broker/core/group/assignors.test.ts',
  'test/broker/core/raft/hostile-messages.test.ts',
  'test/schema/core/{schema,json-data,protobuf/compile}.test.ts',
  'test/broker/core/controller/acls.test.ts',
  'test/broker/replication/disk-faults.test.ts',
];

const { projects: _projects, ...common } = all.test!;

const config: ViteUserConfig = defineConfig({
  test: { ...common, isolate: false, include: QUICK, exclude: [...ALONE, ...SLOW] },
});

export default config;
