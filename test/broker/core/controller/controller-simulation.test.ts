import { describe, expect, it } from 'vitest';
import { newMetadataDelta } from '../../../../src/broker/core/metadata/delta.ts';
import { newMetadataImage } from '../../../../src/broker/core/metadata/image.ts';
import { replay } from '../../../../src/broker/core/metadata/replay.ts';
import { snapshotRecords } from '../../../../src/broker/core/metadata/snapshot-records.ts';
import { IS_SEED_GIVEN, runSeeds, seedsOf } from '../../../support/seeds.ts';
import { FakeCluster } from './fake-brokers.ts';

const SEEDS = seedsOf(20, 100);
const STEPS = 400;

describe('a controller with crashing brokers', () => {
  it(`loses no acknowledged record, for ${SEEDS.length} seeds`, () => {
    let promises = 0;
    let uncleanElections = 0;
    runSeeds(SEEDS, (seed) => {
      const cluster = new FakeCluster(seed);
      for (let step = 0; step < STEPS; step++) cluster.step();
      cluster.heal();
      promises += cluster.promises;
      uncleanElections += cluster.uncleanElections;
      cluster.controller.checkShadow();
      const { image } = cluster.controller;
      const copy = newMetadataImage();
      for (const record of snapshotRecords(image)) replay(copy, record, newMetadataDelta(true));
      expect(copy).toEqual(image);
    });
    if (IS_SEED_GIVEN) return;
    // Guard against a simulation that passes because nothing happened.
    expect(promises).toBeGreaterThan(SEEDS.length * 20);
    expect(uncleanElections).toBeGreaterThan(0);
  });
});
