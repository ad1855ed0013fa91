// Tests real clients while a broker from `odradek/testing` restores a snapshot and advances its clock. A consumer of
// each client, each in its own group, must keep reading over its existing connections.

import { Program } from '../../../support/process/program.js';
import { until } from '../../../support/until.js';
import { runCase } from '../run-case.js';

const topic = 'flow';
const partitions = [0, 1];
const timeoutMs = 120_000;

/** A single-member group that runs a member program of group-matrix.js. */
class Reader {
  constructor([name, program, keepsPosition = false], kafka) {
    this.name = name;
    this.keepsPosition = keepsPosition;
    this.group = kafka.group(name);
    this.forget();
    const environment = { BOOTSTRAP: kafka.bootstrapServers, GROUP: name, TOPIC: topic };
    this.program = new Program(name, program, environment, ([event, partition, offset]) => {
      if (event === 'record') this.read.add(`${partition}:${offset}`);
      return event === 'record' || event === 'committed';
    });
  }

  forget() {
    this.read = new Set();
  }

  /** Waits until the member has read these offsets in every partition, and has committed the end offsets. */
  async hasRead(offsets) {
    const wanted = partitions.flatMap((partition) => offsets.map((it) => `${partition}:${it}`));
    const missing = () => wanted.filter((it) => !this.read.has(it));
    await until(
      () => `${this.name} to read ${missing()}: ${this.program.said}`,
      timeoutMs,
      () => {
        return missing().length === 0;
      },
    );
    await this.group.caughtUp();
  }
}

/**
 * `programs` has an entry `[name, command, keepsPosition]` for each client. With `keepsPosition`, the client continues
 * from its own position and ignores the restored group offsets.
 */
export async function runTestingSuite(context, programs) {
  const { startTestBroker } = await import('../../../../dist/testing/index.js');
  const config = { 'group.min.session.timeout.ms': 1000 };
  const topics = { [topic]: { partitions: partitions.length } };
  const kafka = await startTestBroker({ topics, config, timeoutMs });
  const produce = (count) => {
    const records = partitions.flatMap((partition) => Array(count).fill({ value: 'x', partition }));
    return kafka.produce(topic, records);
  };
  try {
    await produce(3);
    const readers = programs.map((one) => new Reader(one, kafka));
    const all = (check) => Promise.all(readers.map(check));
    await all((reader) => reader.hasRead([0, 1, 2]));
    const before = await kafka.snapshot();
    await produce(2);
    await all((reader) => reader.hasRead([3, 4]));
    for (const reader of readers) reader.forget();
    await kafka.restore(before);
    // These records reuse the offsets that were read, and add one more. A consumer that follows the group's offsets
    // reads them all.
    await produce(3);
    const newOffsets = ({ keepsPosition }) => (keepsPosition ? [5] : [3, 4, 5]);
    await all((reader) =>
      runCase(context, `${reader.name}-after-a-restore`, () => reader.hasRead(newOffsets(reader))),
    );
    await kafka.time.advance('8d');
    await produce(1);
    await all((reader) =>
      runCase(context, `${reader.name}-after-eight-days`, () => reader.hasRead([6])),
    );
    for (const { program } of readers) program.command('leave');
    await all(({ program }) => program.ended);
  } finally {
    await kafka.stop();
  }
}
