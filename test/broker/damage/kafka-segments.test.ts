/**
 * Unusual segments of Apache Kafka are no damage. The archive has the log directory of a 3.9.2 broker with
 * `inter.broker.protocol.version=2.8`, once as a kill leaves it and once after a clean shutdown:
 *
 * - `format0` and `format1` have plain and gzip messages of `message.format.version` 0.9.0 and 0.10.2.
 * - `upgraded0` and `upgraded1` continue in format 2 from offset 12, in several segments. `mixed` does so in one segment.
 * - `copied` and `copied-active` were compacted on another broker, got `cleanup.policy=delete`, and were then copied to
 *   this one. No checkpoint or config explains their gaps: at the start, between segments, and inside them.
 */
import { describe, expect, it } from 'vitest';
import { repairFiles } from '../../../src/broker/runtime/offline/repair-directory.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { fetch, recordsOf } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { archivedFiles } from '../log/golden.ts';

const END_OFFSET = 32;
const COMPACTED_OFFSETS = [0, 1, 6, 7, 8, 13, 14, 16, 18];
const COPIED_RECORDS = Array.from({ length: END_OFFSET }, (_, offset) => offset)
  .filter((offset) => !COMPACTED_OFFSETS.includes(offset))
  .map((offset) => `${offset}: value ${String(offset).padStart(2, '0')}`);

/** Returns a stopped broker with Apache Kafka's checkpoints, and its files of one topic. */
function withFilesOfKafka(stop: string, topic: string): SimBroker {
  const sim = new SimBroker({ properties: { 'odradek.scrub.interval.ms': '1000' } });
  createSimTopic(sim, sim.connect(), topic, 1, { 'retention.ms': '-1' });
  sim.stop();
  const { disk } = sim;
  for (const path of ['/data/.kafka_cleanshutdown', '/data/topic-id-checkpoint'])
    if (disk.exists(path)) disk.remove(path);
  for (const [path, content] of archivedFiles(
    'apache-kafka-3.9.2-unusual-segments.tar.gz',
    `${stop}/`,
  )) {
    const isWanted = path.startsWith(`${topic}-0/`) || !path.includes('/');
    if (isWanted && !path.endsWith('partition.metadata'))
      disk.writeFileAtomic(`/data/${path}`, content, true);
  }
  return sim;
}

function segmentsOf({ disk }: SimBroker, topic: string): string[] {
  return disk
    .list(`/data/${topic}-0`)
    .filter(({ name }) => name.endsWith('.log'))
    .map(({ name }) => `${name} ${disk.readFile(`/data/${topic}-0/${name}`)!.toString('base64')}`);
}

function consume(sim: SimBroker, topic: string): string[] {
  const consumed: string[] = [];
  for (let offset = 0; offset < END_OFFSET; ) {
    const fetched = fetch(sim, sim.connect(), topic, 0, offset, { maxWaitMs: 500, minBytes: 1 });
    expect(fetched.errorCode, `offset ${offset}`).toBe(ErrorCode.NONE);
    const records = recordsOf(fetched);
    consumed.push(...records.map((it) => `${it.offset}: ${it.value}`));
    offset = records.at(-1)!.offset + 1;
  }
  return consumed;
}

/** Runs `check` before and after a scrub, at the first startup and after each kind of restart. */
function expectNoDamage(sim: SimBroker, topic: string, check: () => void): void {
  const segments = segmentsOf(sim, topic);
  sim.revive();
  for (const next of ['process', 'clean', 'process', null] as const) {
    check();
    sim.runFor(3000);
    expect(sim.broker.logs.soundness.scrubber.progress.passCount).toBeGreaterThan(0);
    check();
    expect([...sim.broker.findings.values()]).toEqual([]);
    expect(sim.linesWith('damaged')).toEqual([]);
    expect(segmentsOf(sim, topic)).toEqual(segments);
    if (next !== null) sim.restart(next);
  }
}

describe.each(['clean-stop', 'after-kill'])("Apache Kafka's directory %s", (stop) => {
  describe.each(['copied', 'copied-active'])('%s', (topic) => {
    it("a follower's copy of a once-compacted topic is served whole", () => {
      const sim = withFilesOfKafka(stop, topic);
      expectNoDamage(sim, topic, () => expect(consume(sim, topic)).toEqual(COPIED_RECORDS));
    });

    it('an offline repair drops nothing of a once-compacted topic', () => {
      const sim = withFilesOfKafka(stop, topic);
      repairFiles(sim.disk, '/data');
      expectNoDamage(sim, topic, () => expect(consume(sim, topic)).toEqual(COPIED_RECORDS));
    });
  });

  it.each(['format0', 'format1', 'upgraded0', 'upgraded1', 'mixed'])(
    'the old record format of %s is named, and its files stay as they are',
    (topic) => {
      const sim = withFilesOfKafka(stop, topic);
      expectNoDamage(sim, topic, () => {
        const { errorCode } = fetch(sim, sim.connect(), topic, 0, 0, {
          maxWaitMs: 500,
          minBytes: 1,
        });
        expect(errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
        expect(sim.linesWith(`has a message of format ${topic.endsWith('0') ? 0 : 1}`)).not.toEqual(
          [],
        );
      });
    },
  );
});
