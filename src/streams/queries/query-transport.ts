/**
 * Interactive queries between instances: `POST /query` with JSON, authenticated by a shared token. Keys and values are
 * sent still encoded, and the instance that sent the query decodes them.
 */
import {
  Agent,
  createServer,
  type IncomingMessage,
  request,
  type Server,
  type ServerResponse,
} from 'node:http';
import { messageOf } from '../../base/error-message.ts';
import { digest, isEqualInConstantTime } from '../../base/hash.ts';
import { listenOn, portOf } from '../../platform/net/listen.ts';
import { StreamsError } from '../core/errors.ts';
import type { Row, StoreQuery } from '../core/stores/store.ts';
import { Options } from '../dsl/check-options.ts';
import type { Endpoint } from '../runtime/membership.ts';
import type { QuerySettings } from '../runtime/settings.ts';

export type QueryRequest = {
  readonly store: string;
  readonly tasks: readonly string[];
  readonly query: StoreQuery;
  readonly limit: number;
};

/** A partition is moving, restoring or unreachable. The query is repeated until its timeout. */
export class PartitionUnavailableError extends StreamsError {}

export const ROWS_MAX = 100_000;
const REQUEST_BYTES_MAX = 4 * 1024 * 1024;
const RESPONSE_BYTES_MAX = 256 * 1024 * 1024;

export class QueryTransport {
  private readonly settings: QuerySettings;
  /**
   * The `Authorization` header of queries. It has a hash of the token, so the token may contain characters that a
   * header cannot.
   */
  private readonly authorization: string;
  private readonly answer: (request: QueryRequest) => Row[];
  private servers: readonly Server[] = [];
  private readonly agent: Agent = new Agent({ keepAlive: true });

  constructor(settings: QuerySettings, answer: (request: QueryRequest) => Row[]) {
    this.settings = settings;
    this.authorization = `Bearer ${digest('sha256', Buffer.from(settings.token)).toString('hex')}`;
    this.answer = answer;
  }

  /** Starts the HTTP server, and returns the address at which other instances reach it. */
  async listen(): Promise<Endpoint> {
    const { host, port, bind } = this.settings;
    // The error listener keeps a failed accept, such as EMFILE, from crashing the process.
    const newServer = (): Server =>
      createServer((incoming, response) => void this.serve(incoming, response)).on(
        'error',
        () => {},
      );
    const servers = await listenOn({ host: bind, port }, newServer).catch((cause: Error) => {
      const message = `cannot listen for queries on ${bind}:${port}: ${cause.message}`;
      throw new StreamsError(message, { cause });
    });
    this.servers = servers;
    return { host, port: portOf(servers[0]) };
  }

  async sendQuery(endpoint: Endpoint, query: QueryRequest, timeoutMs: number): Promise<Row[]> {
    const peer = `the instance at ${endpoint.host}:${endpoint.port}`;
    let status: number | undefined;
    let body: string;
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        const headers = { authorization: this.authorization, 'content-type': 'application/json' };
        const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
        request(
          { ...endpoint, method: 'POST', path: '/query', headers, agent: this.agent, signal },
          resolve,
        )
          .on('error', reject)
          .end(JSON.stringify(query));
      });
      status = response.statusCode;
      body = await readBody(response, RESPONSE_BYTES_MAX);
    } catch (cause) {
      if (cause instanceof StreamsError) throw cause;
      throw new PartitionUnavailableError(`${peer} did not respond: ${messageOf(cause)}`, {
        cause,
      });
    }
    if (status === 200) return JSON.parse(body) as Row[];
    throw new (status === 503 ? PartitionUnavailableError : StreamsError)(
      `${peer} responded: ${body.slice(0, 500)}`,
    );
  }

  close(): void {
    this.agent.destroy();
    for (const server of this.servers) server.close().closeAllConnections();
  }

  private async serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const refuse = (status: number, text: string): void => {
      response.writeHead(status, { 'content-type': 'text/plain', connection: 'close' }).end(text);
    };
    if (!isEqualInConstantTime(incoming.headers.authorization ?? '', this.authorization)) {
      return refuse(401, 'the query token is wrong');
    }
    if (incoming.method !== 'POST' || incoming.url !== '/query')
      return refuse(404, 'only POST /query exists');
    try {
      const body = JSON.stringify(
        this.answer(parseRequest(await readBody(incoming, REQUEST_BYTES_MAX))),
      );
      response.writeHead(200, { 'content-type': 'application/json' }).end(body);
    } catch (error) {
      refuse(error instanceof PartitionUnavailableError ? 503 : 400, messageOf(error));
    }
  }
}

async function readBody(stream: IncomingMessage, bytesMax: number): Promise<string> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > bytesMax)
      throw new StreamsError(`a query or its result is larger than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

function parseRequest(body: string): QueryRequest {
  const parsed = JSON.parse(body) as QueryRequest;
  const options = new Options('a query', parsed, ['store', 'tasks', 'query', 'limit']);
  options.required('limit', options.integer('limit', 1, ROWS_MAX));
  const isValid = Object.entries(parsed.query).every(
    ([name, value]) => typeof value === typeOfField(name),
  );
  if (isValid && Array.isArray(parsed.tasks)) return parsed;
  throw new StreamsError('the query is malformed');
}

function typeOfField(name: string): string {
  if (name.startsWith('is')) return 'boolean';
  return name.endsWith('Ms') ? 'number' : 'string';
}
