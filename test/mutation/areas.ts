/** The code that is mutated, and the tests that judge it. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../support/run.js';

export type Area = {
  readonly name: string;
  /** Matches paths below src/broker. */
  readonly sources: RegExp;
  /** Matches the test files that are the most likely to notice a mutant, and therefore run early. */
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
];

function filesBelow(folder: string): string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .sort();
}

export function sourcesOf(area: Area): string[] {
  return filesBelow('src/broker')
    .filter((path) => area.sources.test(path))
    .map((path) => `src/broker/${path}`);
}

/** These files are in the long tier, test other areas, mock modules, or plant bugs of their own. */
const OTHER_TESTS = /\.(long|mocking)\.|\/(admin|recorder|runtime)\/|mutations\.test/;

/** Returns the broker's test files of the short tier, except those that need vitest to transform them. */
export function testFiles(): string[] {
  return ['test/broker', 'test/simulator']
    .flatMap((folder) => filesBelow(folder).map((path) => `${folder}/${path}`))
    .filter((path) => path.endsWith('.test.ts') && !OTHER_TESTS.test(path))
    .filter((path) => !readFileSync(join(root, path), 'utf8').includes('await using '));
}
