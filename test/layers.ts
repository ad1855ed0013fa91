/**
 * The layers of src/ from the bottom up, and the layers that each may import. A file belongs to the layer with the longest
 * matching folder. `tidy.test.ts` enforces these lists, and docs/internals/design.md explains them.
 */

const PURE = ['base', 'protocol'];
/** What every program that talks to a cluster may use. None of it knows the broker. */
const SHARED = [...PURE, 'platform', 'http', 'client'];
const SCHEMAS = ['schema/core', 'schema'];
const BROKER = ['broker/core', 'broker/log', 'broker', 'broker/runtime', 'broker/admin'];

/** The parts of `broker/core`, and the other parts that each may import. */
const BROKER_CORES: Record<string, readonly string[]> = {
  config: [],
  raft: [],
  replica: [],
  group: [],
  transaction: [],
  'share-state': [],
  'share-partition': ['share-state'],
  why: ['group'],
  hints: ['why'],
  metadata: ['config'],
  authentication: ['config', 'metadata'],
  telemetry: ['config', 'metadata'],
  quota: ['config', 'metadata'],
  tiering: ['config'],
  controller: ['config', 'metadata', 'quota'],
};

export const LAYERS: Record<string, readonly string[]> = {
  base: [],
  protocol: ['base'],
  'protocol/generator': PURE,
  platform: PURE,
  http: [...PURE, 'platform'],
  client: [...PURE, 'platform', 'http'],
  s3: ['base', 'platform', 'http'],
  interpreter: ['base', 'platform'],

  'schema/core': ['base'],
  schema: ['base', 'platform', 'http', 'schema/core'],
  'schema-registry/core': ['base', 'schema/core'],

  'broker/core': PURE,
  'broker/log': PURE,
  // Broker-side schema validation replays `_schemas`.
  broker: [...PURE, 'broker/core', 'broker/log', 'schema/core'],
  'broker/runtime': [...PURE, 'platform', 's3', 'broker/core', 'broker/log', 'broker'],
  'broker/admin': [...PURE, 'http', 'broker'],
  services: [...SHARED, 'broker/core', 'broker'],

  'streams/core': ['base', 'schema/core'],
  streams: [...SHARED, ...SCHEMAS, 'streams/core'],

  'connect/data': ['base', 'schema/core'],
  'connect/core': ['base', 'connect/data'],
  'connect/connectors': [...SHARED, ...SCHEMAS, 's3', 'connect/data'],
  'connect/java': ['base', 'platform', 'connect/data', 'connect/core'],
  connect: [...SHARED, 'connect/data', 'connect/core', 'connect/java', 'connect/connectors'],
  'connect/start': [...SHARED, 'services', 'connect/core', 'connect/java', 'connect'],

  'schema-registry': [...SHARED, 'schema/core', 'schema-registry/core'],
  'schema-registry/start': [
    ...SHARED,
    'services',
    'schema/core',
    'schema-registry/core',
    'schema-registry',
  ],

  rest: [...SHARED, ...SCHEMAS],
  'rest/start': [...SHARED, ...SCHEMAS, 'services', 'rest'],

  console: [
    ...[...SHARED, ...SCHEMAS, 'schema-registry/core', 'services'],
    ...['broker/core', 'broker', 'broker/admin'],
  ],
  'console/page': [...PURE, 'broker/core', 'console'],

  csv: [...SHARED, 'schema/core'],
  sql: [...SHARED, 'schema/core'],
  mirror: [...SHARED, ...SCHEMAS, 'connect/data', 'connect/connectors', 'connect'],
  install: ['base', 'platform'],

  start: [
    ...SHARED,
    ...BROKER,
    'services',
    'connect/start',
    'schema-registry/start',
    'rest/start',
    'console',
  ],
  'testing/verdict': [...PURE, 'broker/core'],
  testing: [
    ...[...SHARED, ...SCHEMAS, ...BROKER, 'services', 'connect/start', 'console', 'start'],
    'testing/verdict',
  ],
  containers: [
    ...[...SHARED, ...SCHEMAS, ...BROKER, 'services', 'install', 'start', 'testing'],
    ...['connect/data', 'connect/core', 'connect', 'connect/start'],
    ...['schema-registry/start', 'rest', 'rest/start', 'console', 'interpreter'],
  ],
  cli: [
    ...['containers', 'csv', 'sql', 'mirror', 'install'],
    ...[...SHARED, ...SCHEMAS, ...BROKER, 'services', 'start', 'testing'],
    'testing/verdict',
    ...[
      'connect/data',
      'connect/core',
      'connect/connectors',
      'connect/java',
      'connect',
      'connect/start',
      'schema-registry/start',
      'rest',
      'rest/start',
      'console',
    ],
  ],
  // The entry points at the top of src/.
  '': [
    ...[...PURE, 'broker/runtime', 'services', 'start', 'testing'],
    ...['connect/start', 'schema-registry/start', 'rest/start', 'console'],
  ],
};

/** The modules of the deterministic broker from the bottom up: each may import those before it. */
const BROKER_MODULES: readonly string[] = [
  'broker/node',
  'broker/connections',
  'broker/storage',
  'broker/security/authentication',
  'broker/peers',
  'broker/security/authorization',
  'broker/quotas',
  'broker/quorum',
  'broker/controller',
  'broker/replication',
  'broker/coordinators/shards',
  'broker/schemas',
  'broker/tiering',
  'broker/coordinators/groups',
  'broker/coordinators/transactions',
  'broker/coordinators/share-state',
  'broker/coordinators/share-partitions',
  'broker/handlers',
  'broker/server',
  'broker',
  'broker/inspect',
];

/** The parts of `broker/log` from the bottom up: each may import those before it. '' is the ports and formats at its top. */
const LOG_PARTS: readonly string[] = [
  ...['', 'tasks', 'scan', 'segments', 'producers', 'cache', 'state', 'writing', 'soundness'],
  ...['reading', 'truncation', 'log.ts', 'cleaner', 'repair', 'recovery', 'manager'],
];

/** The parts of `containers` from the bottom up: each may import those before it. */
const CONTAINER_PARTS: readonly string[] = [
  'errors.ts',
  'runtime-variables.ts',
  'image',
  'shell',
  'stack',
  'compose',
  'docker',
  'testcontainers',
];

/** The parts of `testing` from the bottom up. '' is the waits at its top. */
const TESTING_PARTS: readonly string[] = [
  ...[
    '',
    'snapshots',
    'time',
    'groups',
    'topics',
    'seeding',
    'connect',
    'audit',
    'faults',
    'chaos',
  ],
  ...['control', 'cluster', 'api', 'http', 'host'],
  ...['library', 'vitest', 'jest', 'hosted', 'run', 'index.ts'],
];

/** The parts of `cli` from the bottom up. '' is the options and the output at its top, which all commands share. */
const CLI_PARTS: readonly string[] = [
  ...['', 'help', 'install', 'replay', 'schemas', 'rest', 'connect', 'console', 'testing', 'why'],
  ...['cluster', 'groups', 'topics', 'partitions', 'transactions', 'records', 'sql', 'mirror'],
  ...['kafka-tools', 'access', 'storage', 'completion'],
  ...['start', 'detached', 'host', 'rpk', 'kcat', 'compose', 'run'],
  ...['start-command.ts', 'program.ts', 'command-line.ts', 'main.ts'],
];

/** In these layers, each part may import only those before it. */
const PARTS_BY_LAYER: Record<string, readonly string[]> = {
  'broker/log': LOG_PARTS,
  testing: TESTING_PARTS,
  containers: CONTAINER_PARTS,
  cli: CLI_PARTS,
};

/** Returns the layer of a file, given by its path below src/. */
export function layerOf(path: string): string {
  // The recorder wraps the runtime's ports and the runtime opens the recorder, so they form one layer.
  if (path.startsWith('broker/recorder/')) return 'broker/runtime';
  return longestFolder(Object.keys(LAYERS), path);
}

/** Whether the layer is deterministic: it has no I/O, real time, randomness or asynchronous code of its own. */
export function isDeterministic(layer: string): boolean {
  return (
    /\/core$/.test(layer) ||
    [...PURE, 'broker/log', 'broker', 'connect/data', 'testing/verdict'].includes(layer)
  );
}

/** Whether the rules allow the file `from` to import the file `to`. */
export function mayImport(from: string, to: string): boolean {
  const layer = layerOf(from);
  if (layer !== layerOf(to)) return LAYERS[layer]!.includes(layerOf(to));
  if (layer === 'broker') return brokerLevelOf(to) <= brokerLevelOf(from);
  if (layer in PARTS_BY_LAYER) return levelOf(layer, to) <= levelOf(layer, from);
  if (layer !== 'broker/core') return true;
  const [own, other] = [from, to].map((path) => /^broker\/core\/([^/]+)\//.exec(path)?.[1]);
  // The files at the top of `broker/core` are shared by all of its parts.
  return other === undefined || other === own || BROKER_CORES[own ?? '']?.includes(other) === true;
}

function brokerLevelOf(path: string): number {
  const module = longestFolder(BROKER_MODULES, path);
  if (module === 'broker' && path.split('/').length > 2)
    throw new Error(`${path}: its folder is missing from BROKER_MODULES`);
  return BROKER_MODULES.indexOf(module);
}

/** Returns the position of a file's part in its layer. A file at the top of the layer that is not listed belongs to ''. */
function levelOf(layer: string, path: string): number {
  const parts = PARTS_BY_LAYER[layer]!;
  const part = path.slice(layer.length + 1).split('/')[0]!;
  const level = parts.indexOf(parts.includes(part) || !part.endsWith('.ts') ? part : '');
  if (level < 0)
    throw new Error(`${path}: ${part} is missing from the parts of ${layer} in test/layers.ts`);
  return level;
}

function longestFolder(folders: readonly string[], path: string): string {
  const matching = folders.filter((folder) => path.startsWith(`${folder}/`));
  return matching.sort((a, b) => b.length - a.length)[0] ?? '';
}
