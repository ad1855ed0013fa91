/** Damage to the logs from which coordinators and the tier load their state, and to the objects in the tier. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import {
  batchPositions,
  DAMAGE_KINDS,
  type DamageKind,
  damageFile,
  flipBits,
  HEADER_FIELDS,
  type HeaderField,
} from '../../simulator/file-damage.ts';
import { byTier, SAMPLED, sampleOf, shareOf } from '../../support/tier.ts';
import { type BusyCluster, busyCluster, EXPECTED, type Observed } from './busy-cluster.ts';

const OFFSETS = '/data/__consumer_offsets-0/00000000000000000000.log';
const STATE_BY_TOPIC = {
  __consumer_offsets: 'committedOffset',
  __transaction_state: 'transactionState',
  __share_group_state: 'shareStartOffset',
  __remote_log_metadata: 'tiered',
} as const;

type Case = { kind: DamageKind; field?: HeaderField };
const CASES: Case[] = [
  ...DAMAGE_KINDS.map((kind) => ({ kind })),
  ...(Object.keys(HEADER_FIELDS) as HeaderField[]).map((field) => ({
    kind: 'flip' as const,
    field,
  })),
];

function findingsOf(busy: BusyCluster): string {
  return [...busy.broker(1).findings.values()].map(({ sentence }) => sentence).join('\n');
}

/** Expects everything to be right, except that `key` may end in an error. Returns whether it does. */
function expectRightOrError(observed: Observed, key: keyof Observed, what: string): boolean {
  const values = [observed[key]].flat();
  const hasFailed = values.at(-1) === 'error';
  if (!hasFailed) expect(observed, what).toEqual(EXPECTED);
  else {
    expect(values.slice(0, -1), what).toEqual([EXPECTED[key]].flat().slice(0, values.length - 1));
    expect({ ...observed, [key]: EXPECTED[key] }, what).toEqual(EXPECTED);
  }
  return hasFailed;
}

describe.each([3, 1])('the leader of an internal topic, on %i nodes', (nodes) => {
  const topics = Object.keys(STATE_BY_TOPIC) as (keyof typeof STATE_BY_TOPIC)[];

  it.each(topics)(`loads no damaged state from %s${SAMPLED}`, (topic) => {
    const key = STATE_BY_TOPIC[topic];
    const busy = busyCluster(nodes);
    const prng = new Prng(topic.length);
    const share = shareOf(CASES, topics.indexOf(topic), topics.length);
    for (const { kind, field } of new Set([...sampleOf(CASES, 1, prng), ...share])) {
      busy.restore('clean');
      const victim = busy.savedLeaders.get(topic)!;
      const path = `/data/${topic}-0/00000000000000000000.log`;
      const what = damageFile(busy.disk(victim), path, kind, prng, field)!;
      busy.restart();
      expect(() => busy.untilHealthy(), what).not.toThrow();
      if (nodes > 1) {
        expect(busy.observe(), what).toEqual(EXPECTED);
      } else if (findingsOf(busy).includes(`leads ${topic}-0 with a log that ends at`)) {
        // The only replica of a shortened log continues with what it has, and reports that.
        expect(['zero', 'truncate', 'remove'], what).toContain(kind);
      } else if (expectRightOrError(busy.observe(2000), key, what)) {
        expect(findingsOf(busy), what).toMatch(
          new RegExp(`${path}.*offsets \\d+ to \\d+|offsets \\d+ to \\d+.*${path}`),
        );
      }
    }
  });
});

it('a raised epoch in the last batch of a leader does not make its followers truncate', () => {
  const busy = busyCluster(3);
  busy.restore('clean');
  const disk = busy.disk(busy.savedLeaders.get('__transaction_state')!);
  const path = '/data/__transaction_state-0/00000000000000000000.log';
  flipBits(disk, path, batchPositions(disk.readFile(path)!).at(-1)! + 15, 0x80);
  busy.restart();
  busy.untilHealthy();
  expect(busy.observe()).toEqual(EXPECTED);
  expect(busy.ids.flatMap((id) => busy.warnings(id)).join()).not.toContain('truncated');
});

it.each([
  ['its base offset', 7, 0x40],
  ['the committed offset', 95, 0x10],
])('a damaged commit is an error without a good copy: %s', (_, at, mask) => {
  const busy = busyCluster(1);
  busy.restore('clean');
  flipBits(busy.disk(1), OFFSETS, batchPositions(busy.disk(1).readFile(OFFSETS)!)[0]! + at, mask);
  busy.restart();
  busy.untilHealthy();
  expect(busy.observe(1000)).toEqual({ ...EXPECTED, committedOffset: 'error' });
  expect(findingsOf(busy)).toContain(OFFSETS);
  expect(busy.broker(1).isLoading).toBe(false);
});

it.each(['.log', '.indexes', '.rsm-manifest'])(
  'a damaged %s in the tier gives the right records or an error',
  (suffix) => {
    const busy = busyCluster(1);
    const prng = new Prng(suffix.length);
    const scratch = new MemoryDisk();
    const path = `/object${suffix}`;
    for (const { kind, field } of byTier(CASES, [...CASES, ...CASES])) {
      if (field !== undefined && suffix !== '.log') continue;
      busy.restore('clean');
      const keys = busy.store.keysWith(suffix);
      const key = keys[prng.below(keys.length)]!;
      scratch.writeFileAtomic(path, busy.store.objects.get(key)!, true);
      const what = damageFile(scratch, path, kind, prng, field)!;
      if (scratch.exists(path)) busy.store.objects.set(key, scratch.readFile(path)!);
      else busy.store.objects.delete(key);
      busy.restart();
      busy.untilHealthy();
      expectRightOrError(busy.observe(1500), 'tiered', what);
    }
  },
);
