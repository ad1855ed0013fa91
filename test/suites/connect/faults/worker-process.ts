/** A standalone Connect worker in a process of its own, with a heap of 128 MB, beside a test broker. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../../src/testing/index.ts';
import { type RestClient, restClient } from '../../../connect/worker/herder/test-worker.ts';
import { createTopicOverTcp } from '../../../support/create-topic.ts';
import { freePort } from '../../../support/free-port.js';
import { Child } from '../../../support/process/child.js';
import { findProgram, root } from '../../../support/run.js';
import { TcpClient } from '../../../support/tcp-client.ts';
import { untilSucceeds } from '../../../support/until.js';
import type { Config } from './subject.ts';

export const TIMEOUT_MS = 240_000;
const PROPERTIES = `offset.flush.interval.ms=200
offset.storage.file.filename=offsets.json
task.shutdown.graceful.timeout.ms=2000
key.converter=StringConverter
consumer.heartbeat.interval.ms=200
producer.request.timeout.ms=3000
`;

export class WorkerProcess {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'odradek-faults-'));
  readonly kafka: TestBroker;
  api!: RestClient;
  /** The log of all processes since it was last cleared. */
  output = '';
  readonly #configs = new Map<string, Config>();
  #child!: Child;

  private constructor(kafka: TestBroker) {
    this.kafka = kafka;
  }

  static async start(): Promise<WorkerProcess> {
    const worker = new WorkerProcess(await startTestBroker({ timeoutMs: TIMEOUT_MS }));
    writeFileSync(join(worker.directory, 'worker.properties'), PROPERTIES);
    await worker.launch();
    return worker;
  }

  /** Starts a process with the connectors of the last one. */
  async launch(): Promise<void> {
    const port = await freePort();
    const args = [
      'connect',
      '-b',
      this.kafka.bootstrapServers,
      '-p',
      String(port),
      '--worker',
      'worker.properties',
    ];
    // setpriv makes Linux stop the worker even if this process is killed.
    const guard = findProgram('setpriv') ? ['setpriv', '--pdeathsig', 'SIGKILL'] : [];
    const [program, ...words] = [
      ...guard,
      process.execPath,
      join(root, 'bin', 'odradek.js'),
      ...args,
    ];
    this.#child = new Child(program!, words, {
      cwd: this.directory,
      env: {
        ...process.env,
        NODE_OPTIONS: '--max-old-space-size=128',
        AWS_EC2_METADATA_DISABLED: 'true',
      },
      // The worker gets a process group of its own, so that `kill` ends its child process at the same instant.
      detached: true,
      onLine: (line) => {
        this.output += `${line}\n`;
        return true;
      },
    });
    this.api = restClient(`127.0.0.1:${port}`);
    await untilSucceeds('the worker', TIMEOUT_MS, () => this.api.get('/connectors'));
    for (const name of this.#configs.keys()) await this.configure(name, {});
  }

  async kill(): Promise<void> {
    await this.#child.kill();
  }

  /** Creates a connector, or changes some of its settings. */
  async configure(name: string, changes: Config): Promise<void> {
    const config = { ...this.#configs.get(name), ...changes };
    this.#configs.set(name, config);
    const { status, text } = await this.api.send('PUT', `/connectors/${name}/config`, config);
    expect(status, text).toBeLessThan(300);
  }

  async remove(name: string): Promise<void> {
    this.#configs.delete(name);
    await this.api.send('DELETE', `/connectors/${name}`);
  }

  async createTopic(name: string, numPartitions: number): Promise<void> {
    const client = await TcpClient.open(Number(this.kafka.bootstrapServers.split(':')[1]));
    await createTopicOverTcp(client, name, { numPartitions }).finally(() => client.close());
  }

  async hasFailedTask(name: string): Promise<boolean> {
    return (await this.api.states(name)).includes('FAILED');
  }

  async close(): Promise<void> {
    await this.kill();
    await this.kafka.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
