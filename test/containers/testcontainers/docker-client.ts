/** Runs `odradek run --testcontainers` around a command that only waits, and talks to its socket. */
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { Kafka, logLevel } from 'kafkajs';
import { Header } from 'tar';
import { Odradek } from '../../cli/program-process.ts';
import { until } from '../../support/until.js';

export const IMAGE = 'confluentinc/cp-kafka:7.5.0';
export const DECLARED_IMAGE = 'acme/events:1';
const WAIT = 'while [ ! -f /start.sh ]; do sleep 0.1; done; /start.sh';

export function tarOf(path: string, content: string | Buffer): Buffer {
  const archive = Buffer.alloc(16_384);
  new Header({ path, type: 'File', size: content.length }).encode(archive);
  Buffer.from(content).copy(archive, 512);
  return archive;
}

export class DockerRun {
  readonly program: Odradek;
  readonly variables: Record<string, string>;
  readonly socketPath: string;

  private constructor(program: Odradek) {
    this.program = program;
    const lines = [...program.output.matchAll(/^(\w+)=(.*)/gm)];
    this.variables = Object.fromEntries(lines.map(([, name, value]) => [name, value]));
    this.socketPath = this.variables['DOCKER_HOST']!.replace('unix://', '');
  }

  /** `daemonPath` is the only socket that the run may take for the user's daemon. */
  static async start(daemonPath: string, ...options: string[]): Promise<DockerRun> {
    const env = {
      PATH: process.env['PATH'],
      DOCKER_HOST: `unix://${daemonPath}`,
      TESTCONTAINERS_HOST_OVERRIDE: '127.0.0.1',
      ODRADEK_IMAGE_ALIASES: `${DECLARED_IMAGE}=apache/kafka:3.8`,
    };
    const args = [
      'run',
      '--testcontainers',
      ...options,
      '--',
      'sh',
      '-c',
      'env; echo ready; exit $(cat)',
    ];
    const program = new Odradek(args, { env, stdio: 'pipe' });
    await until('the command', 60_000, () => {
      if (program.child.exitCode !== null) throw new Error(program.output);
      return program.output.includes('\nready');
    });
    return new DockerRun(program);
  }

  /** Ends the command, and returns all output. */
  async end(exitCode: number = 0): Promise<string> {
    const closed = new Promise((resolve) => this.program.child.once('close', resolve));
    this.program.child.stdin!.end(String(exitCode));
    await closed;
    return this.program.output;
  }

  printed(line: string): Promise<unknown> {
    return until(line, 60_000, () => this.program.output.includes(line));
  }

  async call(route: string, body?: object): Promise<{ status: number; text: string }> {
    const response = await this.open(route, body);
    return { status: response.statusCode!, text: await text(response) };
  }

  /** Resolves when the headers have arrived. */
  open(
    route: string,
    body?: object,
    headers: Record<string, string> = {},
  ): Promise<IncomingMessage> {
    const [method, path] = route.split(' ');
    return new Promise((resolve, reject) => {
      request({ socketPath: this.socketPath, method, headers, path: `/v1.44${path}` }, resolve)
        .on('error', reject)
        .end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
    });
  }

  async json(route: string, body?: object): Promise<ReturnType<typeof JSON.parse>> {
    const { status, text } = await this.call(route, body);
    if (status >= 300) throw new Error(`${status} ${text}`);
    return text === '' ? null : JSON.parse(text);
  }

  /** Starts a container that waits for `/start.sh`, as those of the modules do. */
  async waiting(spec: object = {}): Promise<{ id: string; port: number }> {
    const { Id: id } = await this.json('POST /containers/create', {
      Image: IMAGE,
      Cmd: ['sh', '-c', WAIT],
      HostConfig: { PortBindings: { '9092/tcp': [{ HostPort: '' }] } },
      ...spec,
    });
    await this.json(`POST /containers/${id}/start`);
    const { NetworkSettings } = await this.json(`GET /containers/${id}/json`);
    return { id, port: Number(NetworkSettings.Ports['9092/tcp'][0].HostPort) };
  }

  copy(id: string, path: string, content: string | Buffer): Promise<unknown> {
    return this.json(`PUT /containers/${id}/archive?path=/`, tarOf(path, content));
  }

  async kafka(...Env: string[]): Promise<{ id: string; port: number; client: Kafka }> {
    const { id, port } = await this.waiting({ Env: ['KAFKA_LISTENERS=PLAINTEXT://:9092', ...Env] });
    const advertise = `export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.1:${port}`;
    await this.copy(id, 'start.sh', `${advertise}\n/etc/confluent/docker/run`);
    const retry = { initialRetryTime: 20, retries: 10 };
    const client = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING, retry });
    return { id, port, client };
  }

  async exec(id: string, script: string): Promise<{ code: number; output: string }> {
    const { Id } = await this.json(`POST /containers/${id}/exec`, { Cmd: ['sh', '-c', script] });
    const { text: output } = await this.call(`POST /exec/${Id}/start`, { Tty: true });
    return { code: (await this.json(`GET /exec/${Id}/json`)).ExitCode, output };
  }
}
