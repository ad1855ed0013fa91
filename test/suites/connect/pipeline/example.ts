/** Runs the files of docs/examples/connect with the commands of the manual. Every part is a process. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { killAll, Odradek } from '../../../cli/program-process.ts';
import { freePort } from '../../../support/free-port.js';
import { until } from '../../../support/until.js';
import type { DatabaseServer } from '../servers/database-server.ts';

export const PARTITIONS = 3;
const WORKER_COUNT = 3;

type State = { state: string; worker_id: string; trace?: string };
type Status = { connector: State; tasks: State[] };

/** The suite `released` sets the variable to the example of an earlier release. */
const FOLDER =
  process.env['PIPELINE_EXAMPLE'] ??
  fileURLToPath(new URL('../../../../docs/examples/connect', import.meta.url));

const exampleFile = (name: string): string => join(FOLDER, name);

export class Example {
  bootstrapServers = '';
  private registryUrl = '';
  private readonly cwd = mkdtempSync(join(tmpdir(), 'odradek-pipeline-'));
  private readonly workerByPort = new Map<number, Odradek>();
  private readonly programs: Odradek[] = [];
  private streams: ChildProcess | undefined;
  private streamsOutput = '';

  /** `servers` overrides entries of servers.properties, which is the only file that differs from the example's. */
  async start(
    postgres: DatabaseServer,
    servers: Record<string, string>,
    sinks: string[],
  ): Promise<void> {
    await postgres.sql(readFileSync(exampleFile('shop.sql'), 'utf8'));
    const broker = this.launch('start', '--port', '0', '--schema-registry', '0', '--json');
    await expect.poll(() => broker.output).toMatch(/^\{"bootstrapServers".*\n/m);
    const addresses = JSON.parse(/^\{"bootstrapServers".*/m.exec(broker.output)![0]);
    this.bootstrapServers = addresses.bootstrapServers;
    this.registryUrl = addresses.schemaRegistryUrl;
    const overrides = Object.entries({
      'postgres.port': postgres.port,
      'postgres.password': postgres.password,
      'registry.url': this.registryUrl,
      ...servers,
    }).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(
      join(this.cwd, 'servers.properties'),
      readFileSync(exampleFile('servers.properties'), 'utf8') + overrides.join(''),
    );
    const topics = ['shop.public.orders', 'sales', 'customers'];
    await this.run('topics', 'create', ...topics, '--partitions', String(PARTITIONS));
    this.startStreams();
    for (let count = 0; count < WORKER_COUNT; count++) await this.startWorker(await freePort());
    const files = ['source', ...sinks].map((name) => exampleFile(`${name}.json`));
    await this.run('connectors', 'apply', ...files, '--wait', '--url', this.url);
  }

  /** Returns the ports of the leader and of the worker that runs a connector's first task. */
  async locate(connector: string): Promise<{ leader: number; owner: number }> {
    const portOf = ({ worker_id }: State) => Number(worker_id.split(':').at(-1));
    const isRunning = (it: State) => it.state === 'RUNNING' && this.workerByPort.has(portOf(it));
    let status!: Status;
    await this.until(`${connector} to run`, async () => {
      status = (await this.statuses()).get(connector)!;
      return status.tasks.length > 0 && [status.connector, ...status.tasks].every(isRunning);
    });
    return { leader: portOf(status.connector), owner: portOf(status.tasks[0]!) };
  }

  /** Kills a worker with SIGKILL, and starts another one on `nextPort`. */
  async replaceWorker(port: number, nextPort: number): Promise<void> {
    const worker = this.workerByPort.get(port)!;
    this.workerByPort.delete(port);
    expect(await worker.stop('SIGKILL')).toBe('SIGKILL');
    await this.startWorker(nextPort);
  }

  /** Kills the Streams application with SIGKILL, and starts it again. */
  async replaceStreams(): Promise<void> {
    await this.killStreams();
    this.startStreams();
  }

  /** Waits for a condition, and fails at once if a process has exited or a task has failed. */
  async until(what: string, condition: () => Promise<boolean>): Promise<void> {
    const isDone = async (): Promise<boolean> => {
      if (await condition()) return true;
      const children = [this.streams!, ...[...this.workerByPort.values()].map((it) => it.child)];
      expect(children.filter((child) => child.exitCode !== null).length, 'exited').toBe(0);
      const tasks = [...(await this.statuses()).values()].flatMap((status) => status.tasks);
      expect(tasks.filter(({ state }) => state === 'FAILED')).toEqual([]);
      return false;
    };
    await until(what, 600_000, isDone, 200);
  }

  /** The last output of every process. */
  get output(): string {
    const outputs = [...this.programs.map((it) => it.output), this.streamsOutput];
    return outputs.map((text) => text.slice(-4000)).join('\n---\n');
  }

  async close(): Promise<void> {
    await this.killStreams();
    await killAll();
    rmSync(this.cwd, { recursive: true });
  }

  private get url(): string {
    return `http://127.0.0.1:${[...this.workerByPort.keys()][0]}`;
  }

  private async statuses(): Promise<Map<string, Status>> {
    const response = await fetch(`${this.url}/connectors?expand=status`);
    const body = (await response.json()) as Record<string, { status: Status }>;
    expect(response.status, JSON.stringify(body)).toBe(200);
    return new Map(Object.entries(body).map(([name, { status }]) => [name, status]));
  }

  private launch(...args: string[]): Odradek {
    const env = { ...process.env, ODRADEK_BOOTSTRAP_SERVERS: this.bootstrapServers || undefined };
    const program = new Odradek(args, { cwd: this.cwd, env });
    this.programs.push(program);
    return program;
  }

  private async run(...args: string[]): Promise<void> {
    const program = this.launch(...args);
    expect(await program.ended, program.output).toBe(0);
  }

  private async startWorker(port: number): Promise<void> {
    const worker = this.launch(
      ...['connect', '--worker', exampleFile('worker.properties')],
      ...['--bootstrap-server', this.bootstrapServers, '--port', String(port)],
    );
    await expect.poll(() => worker.output).toContain('odradek: Connect on');
    this.workerByPort.set(port, worker);
  }

  private startStreams(): void {
    const args = [exampleFile('sales.js'), this.bootstrapServers, this.registryUrl];
    this.streams = spawn(process.execPath, args);
    for (const stream of [this.streams.stdout!, this.streams.stderr!])
      stream.on('data', (text) => (this.streamsOutput += text));
  }

  private async killStreams(): Promise<void> {
    if (this.streams?.kill('SIGKILL')) await once(this.streams, 'exit');
  }
}
