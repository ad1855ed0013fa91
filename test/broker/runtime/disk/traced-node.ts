/** Runs `odradek start` on a real directory, and traces its calls: those of node:fs, or with TRACER=strace the kernel's. */
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type ApiName,
  decodeResponse,
  encodeRequest,
  type PartialRequest,
  type ResponseOf,
} from '../../../simulator/messages.ts';
import { Child } from '../../../support/process/child.js';
import { launcher } from '../../../support/process/odradek.js';
import { writeProperties } from '../../../support/properties.js';
import { TcpClient } from '../../../support/tcp-client.ts';
import { until } from '../../../support/until.js';
import { type Call, FileStates, parseStrace, STRACE_OPTIONS } from './call-trace.ts';

export const WAIT_MS = 60_000;
const USES_STRACE = process.env['TRACER'] === 'strace';

export type Traced<Response> = {
  readonly response: Response;
  /** The files at the moment when the node sent the response. */
  readonly files: FileStates;
  /** Returns whether the node wrote to the file between the request and the response. */
  hasWritten(path: string): boolean;
};

export class TracedNode {
  private readonly directory: string = realpathSync.native(mkdtempSync(join(tmpdir(), 'odradek-')));
  readonly logDir: string = join(this.directory, 'new', 'data');
  private readonly traceFile: string = join(this.directory, 'trace');
  private readonly process: Child;
  private client: TcpClient | null = null;
  /** Far above the correlation ids of the node's own requests. */
  private lastCorrelationId = 1_000_000;

  constructor(properties: Readonly<Record<string, string>>) {
    const configFile = join(this.directory, 'server.properties');
    writeProperties(configFile, { ...properties, 'log.dirs': this.logDir.replaceAll('\\', '/') });
    const [command, ...args] = [
      ...(USES_STRACE ? ['strace', ...STRACE_OPTIONS, `--output=${this.traceFile}`] : []),
      ...[process.execPath, '--require', join(import.meta.dirname, 'trace-calls.cjs')],
      ...[launcher, 'start', '--config', configFile],
    ];
    // strace does not see what libuv submits through io_uring.
    const tracing = USES_STRACE ? { UV_USE_IO_URING: '0' } : { TRACE_FILE: this.traceFile };
    this.process = new Child(command!, args, { env: { ...process.env, ...tracing } });
  }

  /** Waits until the node announces its port, and connects to it. */
  async connect(): Promise<void> {
    const [address] = await this.process.serving();
    this.client = await TcpClient.open(Number(address!.split(':')[1]));
  }

  calls(): Call[] {
    // The last line may be incomplete.
    const lines = readFileSync(this.traceFile, 'utf8').split('\n').slice(0, -1);
    return USES_STRACE ? parseStrace(lines) : lines.map((line) => JSON.parse(line));
  }

  async request<A extends ApiName>(
    api: A,
    version: number,
    request: PartialRequest<A>,
  ): Promise<Traced<ResponseOf<A>>> {
    const id = ++this.lastCorrelationId;
    const requestedAt = this.calls().length;
    const frame = await this.client!.exchange(encodeRequest(api, version, request, id));
    if (frame === null)
      throw new Error(`${api}: the connection was closed: ${this.process.output}`);
    const before = await until(`the response to ${api} in the trace`, WAIT_MS, () => {
      const calls = this.calls();
      const at = calls.findIndex((call) => call.kind === 'send' && call.correlationId === id);
      return at >= 0 && calls.slice(0, at);
    });
    const files = new FileStates(before);
    const response = decodeResponse(api, version, frame) as ResponseOf<A>;
    return { response, files, hasWritten: (path) => files.writtenAt(path) >= requestedAt };
  }

  /** Shuts the node down gracefully. */
  async stop(): Promise<void> {
    await this.client?.close();
    this.process.child.stdin!.end();
    await this.process.ended;
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
