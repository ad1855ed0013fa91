/** The code that is mutated, and the tests that judge it. */
import { readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import { root } from '../../support/run.js';
import { DELETING_AREAS } from './deleting-areas.ts';

export type Area = {
  readonly name: string;
  /** The folder below src. Default: broker. */
  readonly folder?: string;
  /** Matches paths below that folder. */
  readonly sources: RegExp;
  /** Further files below that folder, each with the names of its only functions and methods that belong to the area. */
  readonly functions?: Readonly<Record<string, string>>;
  /** Matches the area's test files. For the broker they only run first, and its other tests follow. */
  readonly tests: RegExp;
};

export const AREAS: readonly Area[] = [
  {
    name: 'raft',
    sources: /^(core\/raft\/|quorum\/(?!quorum-(reporter|latencies))|storage\/quorum-state)/,
    tests: /raft|quorum/,
  },
  {
    name: 'elections',
    sources: /^(core\/controller\/(partitions|brokers)|controller|replication\/leaderless)\//,
    tests: /controller|early-|unclean/,
  },
  {
    name: 'replication',
    sources: /^(core\/replica\/|replication\/(?!leaderless)|handlers\/records\/)/,
    tests: /replica|records|follower|isr/,
  },
  { name: 'log', sources: /^log\/(?!producers)/, tests: /\/log\// },
  {
    name: 'coordinators',
    sources:
      /^((core|coordinators|handlers)\/(groups?|shards|share-\w+))\/(?!assignors\/|streams\/task-)/,
    tests: /group|shard|share/,
  },
  {
    name: 'transactions',
    sources: /^((core|coordinators|handlers)\/transactions?|log\/producers)\//,
    tests: /transaction|producers/,
  },
  {
    name: 'authorization',
    sources:
      /^(security\/authorization\/|core\/metadata\/(acl|authorizer)|(core\/controller|handlers)\/security\/(acls|delegation|security-apis)|server\/(envelope|dispatch))/,
    tests: /authoriz|acl|token|forward/,
  },
  {
    name: 'storage',
    sources: /^(storage\/(?!quorum-state)|runtime\/memory\/)/,
    tests: /storage|memory|damage/,
  },
  { name: 'tiering', sources: /^(core\/)?tiering\//, tests: /tiering/ },
  { name: 'client', folder: 'client', sources: /^(?!admin\/)/, tests: /^test\/client\// },
  { name: 'streams', folder: 'streams', sources: /^(core|runtime)\//, tests: /^test\/streams\// },
  {
    name: 'capture',
    folder: 'connect/connectors/debezium',
    sources: /./,
    tests: /^test\/connect\/connectors\/(capture\/|databases\/|transforms|original-settings)/,
  },
  {
    name: 'connect',
    folder: 'connect',
    sources: /^(core|worker)\//,
    tests: /^test\/connect\/(core|worker|start)\//,
  },
  {
    name: 'registry',
    folder: '.',
    sources: /^(schema-registry\/(?!start)|schema\/core\/registry\/)/,
    tests: /^test\/(schema-registry|broker\/schemas)\/|standalone-access/,
  },
  {
    name: 'http',
    folder: '.',
    sources: /^(http\/(?!storage)|rest\/|services\/)/,
    tests: /^test\/(http|rest|services)\//,
  },
  { name: 'audit', folder: 'testing/audit', sources: /./, tests: /^test\/testing\/audit\// },
  // The next areas omit the code and the tests that need a child process, which makes each mutant slow.
  {
    name: 'containers',
    folder: '.',
    sources: /^(containers\/(?!shell|testcontainers)|cli\/compose\/run-compose)/,
    tests: /^test\/containers\/(image\/|docker\/|stack\/|compose\/(?!stack|child-processes))/,
  },
  {
    name: 'start',
    folder: '.',
    sources: /^(start\/(?!children|detached)|cli\/start\/fresh-data)/,
    tests:
      /^test\/(start\/(?!entry-points|fake-next-tick|imports|library-cache)|cli\/project\/project\.)/,
  },
  {
    name: 'commands',
    folder: '.',
    sources: oneOf(
      /^cli\/(access|groups|partitions|records|topics)\//,
      /^cli\/(mirror\/resend|schemas\/schemas)\./,
      /^cli\/kafka-tools\/(acl|groups\/|topic|records\/delete-records)/,
      /^client\/(copy\/|admin\/offset-resets)/,
    ),
    tests: oneOf(
      /^test\/cli\/admin\/(admin-commands|commands|destructive-|dry-runs|partitions)/,
      /^test\/cli\/(groups\/|kafka-tools\/kafka-tools|mirror\/(resend|verify-copy))/,
      /^test\/cli\/services\/(schemas\.|schema-deletion)/,
      /^test\/cli\/records\/(consume|produce|record-|input-lines|share-consume|exact-exports)/,
    ),
  },
  {
    name: 'verdict',
    folder: 'testing',
    sources: /^(verdict|run\/search)\//,
    tests: /^test\/testing\/(verdict|run|audit)\//,
  },
  ...DELETING_AREAS,
];

function oneOf(...patterns: RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'));
}

function filesBelow(folder: string): string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.[jt]s$/.test(path))
    .map((path) => path.replaceAll(sep, '/'))
    .sort();
}

export function sourcesOf({ folder = 'broker', sources, functions = {} }: Area): string[] {
  return filesBelow(join('src', folder))
    .filter((path) => sources.test(path) || path in functions)
    .map((path) => join('src', folder, path));
}

const BROKER_TESTS = /^test\/(simulator|broker(?!\/(admin|recorder|runtime(?!\/memory))\/))\//;
/** These files are in the long tier, need a process of their own, or plant bugs of their own. */
const OTHER_TESTS = /\.(long|mocking|memory)\.|mutations\.test|node_modules/;

/** Returns the areas' test files of the short tier. */
export function testFiles(areas: readonly Area[]): string[] {
  return filesBelow('test')
    .map((path) => `test/${path}`)
    .filter((path) => /\.test\.[jt]s$/.test(path) && !OTHER_TESTS.test(path))
    .filter((path) =>
      areas.some(({ folder, tests }) => (folder === undefined ? BROKER_TESTS : tests).test(path)),
    );
}
