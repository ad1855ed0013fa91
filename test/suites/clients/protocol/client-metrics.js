// Tests client metrics (KIP-714): the metrics that a Java and a librdkafka producer push appear in the broker's
// `/metrics`, and stay there after the producer has exited.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '../../../support/free-port.js';
import { launcher } from '../../../support/process/odradek.js';
import { Program } from '../../../support/process/program.js';
import { startTarget } from '../../../support/process/target.js';
import { expectEqual } from '../cluster/quorum.js';
import { runCase } from '../run-case.js';

const run = promisify(execFile);
const RECORDS = 20;
const WAIT_MS = 60_000;

const LIBRDKAFKA = `
import os, sys
from confluent_kafka import Producer
producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP"], "client.id": "librdkafka"})
for line in sys.stdin:
    producer.produce("metrics", line.strip())
    producer.flush(30)
`;

class MetricsRun {
  constructor(context, python) {
    this.context = context;
    const bootstrap = () => this.server.bootstrap;
    this.producers = {
      java: () => [
        'bash',
        [
          '../../support/kafka/kafka.sh',
          'tool',
          'org.apache.kafka.tools.ConsoleProducer',
          '--bootstrap-server',
          bootstrap(),
          '--topic',
          'metrics',
          '--command-property',
          'client.id=java',
        ],
      ],
      librdkafka: () => [python, ['-c', LIBRDKAFKA]],
    };
  }

  async start() {
    this.adminPort = await freePort();
    this.server = await startTarget('odradek', join(this.context.directory, 'metrics', 'data'), {
      port: await freePort(),
      configs: {
        'odradek.client.metrics': 'true',
        'odradek.admin.listener': `127.0.0.1:${this.adminPort}`,
      },
    });
    const wanted = ['--set', 'metrics=*', '--set', 'interval.ms=500'];
    const subscription = ['configs', 'alter', '--client-metrics', 'all', ...wanted];
    await run(process.execPath, [launcher, ...subscription, '-b', this.server.bootstrap]);
  }

  /** Returns the value of the client's first series with this name, or null if there is none. */
  async find(name, clientId) {
    const response = await fetch(`http://127.0.0.1:${this.adminPort}/metrics`);
    const lines = (await response.text()).split('\n');
    const line = lines.find((it) => it.startsWith(name) && it.includes(`client_id="${clientId}"`));
    return line === undefined ? null : Number(line.slice(line.lastIndexOf(' ')));
  }

  async produce(client, name) {
    const environment = { BOOTSTRAP: this.server.bootstrap, JIT_LEVEL: '1' };
    const producer = new Program(client, this.producers[client](), environment);
    try {
      for (let count = 0; count < RECORDS; count++) producer.command(count);
      const isTold = async () => (await this.find(name, client)) !== null;
      await producer.until(`${name} of ${client}`, isTold, WAIT_MS);
      producer.child.stdin.end();
      const code = await producer.ended;
      expectEqual(`its end after ${producer.tail()}`, code, 0);
      expectEqual('told after its end', await isTold(), true);
    } finally {
      await producer.kill();
    }
  }
}

export async function runClientMetricsSuite(context, python) {
  const it = new MetricsRun(context, python);
  try {
    await runCase(context, 'a subscription', () => it.start());
    const sent = 'kafka_client_producer_record_send_total';
    await runCase(context, 'of a Java producer', () => it.produce('java', sent));
    const opened = 'kafka_client_producer_connection_creation_total';
    await runCase(context, 'of a librdkafka producer', () => it.produce('librdkafka', opened));
  } finally {
    await it.server?.stop();
  }
}
