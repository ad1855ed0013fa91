// Measures short bursts of the load of `capacity`, each after a pause. Odradek uses a second core only while its event loop
// is saturated, so a burst also shows how soon that help begins.
import { setTimeout as pause } from 'node:timers/promises';
import { PARTITIONS, produceFlags, produceOnce, USUAL, warmUp } from '../prebuilt-load.js';
import { addLoad, PROMPT_DELETION } from '../throughput.js';

const CODECS = { produce: 'none', 'produce, lz4': 'lz4' };
const GOALS = { rate: 1 };
const PAUSE_MS = 500;
const WARM_UP_SHARE = 0.5;
const WARM_UP_BURSTS = 4;

export async function run(bench) {
  const megabytes = bench.options.megabytes ?? (bench.isQuick ? 100 : 500);
  const report = bench.report(
    'bursts',
    `bursts of ${megabytes} MB, ${PARTITIONS} partitions, acks=all`,
  );
  report.note(
    `${USUAL.connections} connections each keep five prebuilt requests in flight, with one batch of ${USUAL.records} JSON records ` +
      `of 1 KB. Sizes are before compression. Each burst follows a pause of ${PAUSE_MS} ms. The rounds share one broker of each kind, ` +
      `warmed up with ${megabytes * WARM_UP_SHARE} MB of one-record requests and ${WARM_UP_BURSTS} bursts of each case.`,
  );
  const measure = async (brokers) => {
    await warmUp(brokers, megabytes * WARM_UP_SHARE);
    for (const [label, codec] of Object.entries(CODECS)) {
      const flags = produceFlags({ codec }, megabytes);
      bench.progress(label);
      await bench.alternate(WARM_UP_BURSTS, (kind) => produceOnce(brokers.get(kind), flags));
      await bench.alternate(bench.rounds(5), async (kind) => {
        await pause(PAUSE_MS);
        addLoad(report, kind, label, await produceOnce(brokers.get(kind), flags), GOALS);
      });
    }
  };
  await bench.withBrokers(measure, { configs: PROMPT_DELETION });
  return report;
}
