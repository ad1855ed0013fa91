/** What ends an outage after a rollback has removed the overdue fetches. */
import { expect, it, vi } from 'vitest';
import { OutageDetector } from '../../src/streams/runtime/health/outage-detector.ts';

const clock = vi.hoisted(() => ({ nowMs: 0 }));
vi.mock('../../src/platform/real-time.ts', () => ({ nowMs: () => clock.nowMs }));

const fetched = (fetchedAtMs: number | null) => [
  { partitions: [{ topic: 'input', partition: 0, fetchedAtMs }], error: null },
];

function rolledBackInOutage(): OutageDetector {
  clock.nowMs = 0;
  const detector = new OutageDetector();
  for (; clock.nowMs <= 6000; clock.nowMs += 500) detector.check(fetched(0));
  detector.check([]);
  expect(detector).toMatchObject({ outage: expect.stringMatching(/input-0/), fetchedAtMs: 0 });
  return detector;
}

it('an outage outlasts a rollback, and ends with a successful fetch', () => {
  const detector = rolledBackInOutage();
  detector.check(fetched(null));
  expect(detector).toMatchObject({ outage: expect.any(String), fetchedAtMs: 0 });
  detector.check(fetched(clock.nowMs));
  expect(detector).toMatchObject({ outage: null, fetchedAtMs: clock.nowMs });
});

it('an outage of an instance without tasks ends with the response to a single probe', async () => {
  const detector = rolledBackInOutage();
  expect(detector.needsProbe).toBe(true);
  const probe = detector.probe(Promise.resolve());
  expect(detector.needsProbe).toBe(false);
  await probe;
  detector.check([]);
  expect(detector.outage).toBeNull();
});
