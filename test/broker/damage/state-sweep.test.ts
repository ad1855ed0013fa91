/**
 * Damages each file of a stopped node that is not in a partition's directory, and starts the cluster. Three nodes must
 * repair the damage. A single node must give the right answers, or refuse to start and name the file.
 */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { checkMetadata, problemsOf } from '../../../src/broker/storage/metadata-check.ts';
import { StorageError } from '../../../src/broker/storage/storage-format.ts';
import {
  DAMAGE_KINDS,
  type DamageKind,
  damageFile,
  HEADER_FIELDS,
  type HeaderField,
} from '../../simulator/file-damage.ts';
import { byTier, SAMPLED, sampleOf } from '../../support/tier.ts';
import { FILES as PARTITION_FILES } from '../replication/damage/damage-cluster.ts';
import {
  type BusyCluster,
  busyCluster,
  EXPECTED,
  filesOf,
  kindOf,
  type Stop,
  VALUES,
} from './busy-cluster.ts';

const METADATA_LOG = '__cluster_metadata-0/*.log';
const STATE_FILES = [
  '.kafka_cleanshutdown',
  'bootstrap.checkpoint',
  'cleaner-offset-checkpoint',
  'log-start-offset-checkpoint',
  'meta.properties',
  'recovery-point-offset-checkpoint',
  'replication-offset-checkpoint',
  'topic-id-checkpoint',
  'PARTITION/offset-gap-checkpoint',
  METADATA_LOG,
  ...[
    '*.checkpoint',
    '*.index',
    '*.snapshot',
    '*.timeindex',
    'committed-offset',
    'flushed-offset',
    'leader-epoch-checkpoint',
    'partition.metadata',
    'quorum-state',
  ].map((name) => `__cluster_metadata-0/${name}`),
];

type Case = { file: string; kind: DamageKind; field?: HeaderField; stop: Stop };

const CASES: Case[] = (['clean', 'kill'] as const).flatMap((stop) => [
  ...STATE_FILES.flatMap((file) => DAMAGE_KINDS.map((kind) => ({ file, kind, stop }))),
  ...(Object.keys(HEADER_FIELDS) as HeaderField[]).flatMap((field) =>
    (['flip', 'bytes'] as const).map((kind) => ({ file: METADATA_LOG, kind, field, stop })),
  ),
]);

function runCase(busy: BusyCluster, { file, kind, field, stop }: Case, prng: Prng): void {
  busy.restore(stop);
  const victim = busy.ids[prng.below(busy.ids.length)]!;
  const disk = busy.disk(victim);
  const paths = filesOf(disk).filter((path) => kindOf(path) === file);
  const path = paths[prng.below(Math.max(1, paths.length))];
  const damage = path === undefined ? null : damageFile(disk, path, kind, prng, field);
  if (path === undefined || damage === null) return;
  const what = `node ${victim}, ${stop}: ${damage}`;
  try {
    busy.restart();
  } catch (error) {
    expect(error, what).toBeInstanceOf(StorageError);
    // No other node knows this node's ids.
    const mayRefuse =
      file === 'meta.properties' || (busy.ids.length === 1 && file === METADATA_LOG);
    expect(mayRefuse, `${what}: ${error}`).toBe(true);
    expect(String(error), what).toContain(
      kind === 'remove' ? path.slice(0, path.lastIndexOf('/')) : path,
    );
    return;
  }
  expect(() => busy.untilHealthy(), what).not.toThrow();
  const observed = busy.observe();
  if (observed.plain.length > EXPECTED.plain.length) {
    // Only this file knows that DeleteRecords has removed the first record of the segment.
    expect(file, what).toBe('log-start-offset-checkpoint');
    expect(busy.warnings(victim).join(), what).toContain(
      `The log start offsets in ${path} are lost`,
    );
    expect(observed, what).toEqual({ ...EXPECTED, plain: VALUES.slice(4) });
  } else {
    expect(observed, what).toEqual(EXPECTED);
  }
  busy.createTopic('new');
  for (const id of busy.ids) {
    expect([...busy.broker(id).image.topicsByName.keys()], what).toEqual(
      expect.arrayContaining([...EXPECTED.topics]),
    );
    expect(busy.broker(id).storage.clusterId, what).toBe('MkU3OEVBNTcwNTJENDM2Qg');
  }
  // Whatever remains damaged, the next startup needs none of it.
  expect(checkMetadata(disk, '/data', true)!.lostEnd, what).toBeNull();
}

it('this sweep or that of the partitions covers every kind of file, and this one names no other', () => {
  const busy = busyCluster(3);
  busy.restore('clean');
  const kinds = new Set(busy.ids.flatMap((id) => filesOf(busy.disk(id)).map(kindOf)));
  const others = PARTITION_FILES.map((it) => `PARTITION/${it.replace(/^(closed|active) /, '*')}`);
  // The broker never reads the files of deleted segments, or the records that it has set aside.
  const unread = /\.(deleted|unconfirmed\.log)$/;
  const rest = [...kinds].filter((it) => !others.includes(it) && !unread.test(it));
  expect(rest.sort()).toEqual(STATE_FILES.toSorted());
});

describe.each([3, 1])('damaged state files on one of %i nodes', (nodes) => {
  const seeds = byTier([1], [1, 2]);

  it('a sound directory has no problems', () => {
    const busy = busyCluster(nodes);
    for (const stop of ['clean', 'kill'] as const) {
      busy.restore(stop);
      for (const id of busy.ids)
        expect(problemsOf(checkMetadata(busy.disk(id), '/data', true)!)).toEqual([]);
      busy.restart();
      busy.untilHealthy();
      for (const id of busy.ids) expect(busy.warnings(id).join()).not.toMatch(/damaged|lost/);
    }
  });

  it.each(seeds.flatMap((seed) => STATE_FILES.map((file) => [file, seed] as const)))(
    `%s, seed %i${SAMPLED}`,
    (file, seed) => {
      const busy = busyCluster(nodes);
      const prng = new Prng(1000 * seed + STATE_FILES.indexOf(file));
      const cases = CASES.filter((it) => it.file === file);
      for (const one of sampleOf(cases, 1, prng)) runCase(busy, one, prng);
    },
  );
});
