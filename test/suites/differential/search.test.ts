/** The parts of a search that need no broker: the generator, the test for Kafka's races, and shrinking. */
import { describe, expect, it } from 'vitest';
import { generate } from './generator/profiles.ts';
import { runInLockstep } from './lockstep.ts';
import type { Peer } from './peers/peer.ts';
import { withoutRaces } from './races.ts';
import { signatureOf } from './report.ts';
import { PLAIN, SETUPS } from './setups.ts';
import { shrink } from './shrink.ts';
import type { RequestStep, Step } from './step.ts';

type Broker = (received: readonly RequestStep[]) => number;

/** Returns a pair of brokers whose only response is a number, which they compute from the steps so far. */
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
      disconnect: () => {},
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
