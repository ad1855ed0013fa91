// The time and peak memory of `odradek sql` for a GROUP BY, over a topic and over one that is ten times as large. Each
// query runs with the default memory limit, and its result is checked.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Client } from '../../../dist/client/client.js';
import { Producer } from '../../../dist/client/producer/producer.js';
import { usualLauncher } from '../broker.js';

const runProgram = promisify(execFile);
const CITIES = 1000;
const PRINT_PEAK =
  'data:text/javascript,process.on("exit",()=>console.error(process.resourceUsage().maxRSS))';

async function fill(bootstrapServers, topic, count) {
  const client = new Client({ bootstrapServers });
  const producer = new Producer(client, { lingerMs: Infinity, allowAutoTopicCreation: true });
  await producer.loadTopic(topic);
  for (let id = 0; id < count; id++) {
    const value = Buffer.from(
      `{"id":${id},"city":"city-${id % CITIES}","total":${id % 100}.5,"note":"order number ${id}"}`,
    );
    producer.append(topic, {
      key: null,
      value,
      headers: [],
      timestampMs: Date.now(),
      partition: null,
    });
    if (producer.isFull) await producer.waitForBufferSpace();
  }
  await producer.flush();
  await client.close();
}

async function query(bootstrap, topic, count) {
  const sql = `select city, sum(total) as total from ${topic} group by 1`;
  const startMs = performance.now();
  const args = ['--import', PRINT_PEAK, usualLauncher, 'sql', sql, '--json', '-b', bootstrap];
  const { stdout, stderr } = await runProgram(process.execPath, args);
  const seconds = (performance.now() - startMs) / 1000;
  const rows = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const total = rows.reduce((sum, row) => sum + row.total, 0);
  if (rows.length !== CITIES || total !== 50 * count)
    throw new Error(`${rows.length} rows with a total of ${total}`);
  return { seconds, megabytes: Number(stderr) / 1024 };
}

export async function run(bench) {
  const counts = bench.isQuick ? [10_000, 100_000] : [1_000_000, 10_000_000];
  const report = bench.report('sql', 'a GROUP BY with odradek sql', ['odradek']);
  const broker = await bench.start('odradek', { configs: { 'num.partitions': 4 } });
  try {
    for (const count of counts) {
      await fill(broker.bootstrap, `orders_${count}`, count);
      for (let round = 0; round < bench.rounds(5); round++) {
        bench.progress(`${count} records, round ${round + 1}`);
        const { seconds, megabytes } = await query(broker.bootstrap, `orders_${count}`, count);
        const label = `${count.toLocaleString('en-US')} records`;
        report.add('odradek', `${label}: time`, 's', seconds);
        report.add('odradek', `${label}: peak memory`, 'MB', megabytes);
      }
    }
  } finally {
    await broker.discard();
  }
  report.note(`JSON values of about 75 bytes in 4 partitions, ${CITIES} groups.`);
  return report;
}
