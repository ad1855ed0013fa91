/** The parts of a search that need no broker: the generator, the test for Kafka's races, and shrinking. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { generate } from './generator/profiles.ts';
import { runInLockstep } from './lockstep.ts';
import type { Peer } from './peers/peer.ts';
import { runInTime, withoutRaces } from './races.ts';
import { signatureOf } from './report.ts';
import { PLAIN, SETUPS } from './setups.ts';
import { shrink } from './shrink.ts';
import type { RequestStep, Step } from './step.ts';

type Broker = (received: readonly RequestStep[]) => unknown;

/** Returns a pair of brokers whose response has one value, which they compute from the steps so far. */
function arenaOf(kafka: Broker, odradek: Broker) {
  const peerOf = (broker: Broker): Peer => {
    const received: RequestStep[] = [];
    return {
      send: async (step) => {
        received.push(step);
        return {
          hasArrived: true,
          arrived: Promise.resolve(),
          finish: async () => ({ value: broker(received) }),
        };
      },
      catchUp: async () => {},
      disconnect: async () => {},
      cleanUp: async () => {},
    };
  };
  const rules = { setup: PLAIN, accepted: [], restart: async () => {} };
  const run = (steps: readonly Step[]) =>
    runInLockstep(steps, { kafka: peerOf(kafka), odradek: peerOf(odradek) }, rules);
  return { setup: PLAIN, capacity: 12, run };
}

const deletion = (...topicNames: string[]): RequestStep => ({
  api: 'DeleteTopics',
  v: 5,
  request: { topicNames },
});

describe('the generator', () => {
  it.each(SETUPS)('repeats a seed in the set-up $name', (setup) => {
    expect(generate(7, setup)).toEqual(generate(7, setup));
    expect(generate(7, setup)).not.toEqual(generate(8, setup));
  });

  it('reaches 60 APIs in 100 seeds', () => {
    const steps = Array.from({ length: 100 }, (_, seed) => generate(seed, PLAIN)).flat();
    expect(new Set(steps.map(({ api }) => api)).size).toBeGreaterThanOrEqual(60);
  });
});

describe('a difference', () => {
  const steps = [deletion('a')];
  /** Returns a broker that responds with 1 in only its nth run. */
  const oddInRun = (n: number): Broker => {
    let runCount = 0;
    return () => Number(++runCount === n);
  };

  it.each([
    ['is a race if Kafka gives another result in a late repetition', oddInRun(12), () => 1, 0],
    ['is none of Kafka if Kafka always gives one result', () => 0, () => 1, 1],
    ['remains if only Odradek varies', () => 0, oddInRun(1), 1],
  ])('%s', async (_, kafka, odradek, remaining) => {
    const arena = arenaOf(kafka, odradek);
    expect(await withoutRaces(arena, steps, await arena.run(steps))).toHaveLength(remaining);
  });

  it.each([
    ['another topic', [{ name: 'b', partitions: [0] }]],
    ['an error', [{ name: 'a', errorCode: 'UNKNOWN_TOPIC_ID', partitions: [1] }]],
  ])('is repeated further if Kafka responds with %s instead of the field', async (_, instead) => {
    const assigned = (partition: number) => [{ name: 'a', partitions: [partition] }];
    const remainingIf = async (lateResponse: unknown) => {
      const responses = [assigned(0), ...Array(16).fill(instead), lateResponse];
      const arena = arenaOf(
        () => responses.shift() ?? assigned(0),
        () => assigned(1),
      );
      return withoutRaces(arena, steps, await arena.run(steps));
    };
    expect(await remainingIf(assigned(1))).toEqual([]);
    expect(await remainingIf(assigned(0))).toHaveLength(1);
  });

  it('is a race if Kafka only needs longer than a ShareFetch waits', async () => {
    const fetches: Step[] = [{ api: 'ShareFetch', v: 2, request: { maxWaitMs: 500 } }];
    const arena = arenaOf(
      ([fetch]) => Number(Number(fetch!.request['maxWaitMs']) > 2000),
      () => 1,
    );
    const outcome = await arena.run(fetches);
    expect(outcome.failures).toHaveLength(1);
    expect(await withoutRaces(arena, fetches, outcome)).toEqual([]);
  });

  it('shrinks to the steps and elements that cause it', async () => {
    const hasSeen = (received: readonly RequestStep[], name: string) =>
      JSON.stringify(received).includes(`"${name}"`);
    const arena = arenaOf(
      () => 0,
      (received) => Number(hasSeen(received, 'cause') && hasSeen(received, 'effect')),
    );
    const noise = Array.from({ length: 14 }, (_, at) => deletion(`t${at}`));
    const long = [
      ...noise,
      deletion('x', 'cause', 'y'),
      ...noise,
      deletion('effect', 'z'),
      ...noise,
    ];
    const outcome = await arena.run(long);
    const small = await shrink(
      arena,
      { steps: long.slice(0, outcome.stepCount), outcome },
      signatureOf(outcome.failures[0]!),
    );
    expect(small.steps).toEqual([deletion('cause'), deletion('effect')]);
  });
});

describe('a sequence that outlasts the refresh of its pattern', () => {
  const steps: Step[] = [
    { api: 'ConsumerGroupHeartbeat', v: 1, request: { subscribedTopicRegex: '~.*' } },
  ];
  let isSlow = false;
  afterEach(() => vi.restoreAllMocks());

  /** Returns brokers that are slow beside other sequences or, with `isAlwaysSlow`, also alone. */
  function busyArenaOf(kafka: Broker, odradek: Broker, isAlwaysSlow = false) {
    let nowMs = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += isSlow ? 11_000 : 1));
    const arena = arenaOf(kafka, odradek);
    const run = (sequence: readonly Step[], isAlone = false) => {
      isSlow = isAlwaysSlow || !isAlone;
      return arena.run(sequence);
    };
    return { ...arena, run };
  }

  it.each([
    ['passes if the brokers agree in a faster run', () => Number(isSlow), false, 0],
    ['fails if they also differ in a faster run', () => 1, false, 1],
    ['fails if no run is fast enough', () => Number(isSlow), true, 1],
  ])('%s', async (_, kafka, isAlwaysSlow, failureCount) => {
    const arena = busyArenaOf(kafka, () => 0, isAlwaysSlow);
    expect((await runInTime(arena, steps)).failures).toHaveLength(failureCount);
  });

  it('is no evidence of a race', async () => {
    const arena = busyArenaOf(
      () => Number(isSlow),
      () => 2,
    );
    expect(await withoutRaces(arena, steps, await runInTime(arena, steps))).toHaveLength(1);
  });
});
