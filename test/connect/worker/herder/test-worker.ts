/** Starts Connect workers in the test's process, each with its REST API on a free port. */
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { expect } from 'vitest';
import type { Plugin } from '../../../../src/connect/data/plugin.ts';
import {
  type ConnectAppOptions,
  openConnectApp,
} from '../../../../src/connect/http/connect-app.ts';
import { PluginCatalog } from '../../../../src/connect/worker/plugins/catalog.ts';
import {
  DEFAULT_MODE,
  type DistributedMode,
  defaultWorkerSettings,
  type WorkerSettings,
} from '../../../../src/connect/worker/settings/worker-settings.ts';
import { openTaskRuntime } from '../../../../src/connect/worker/tasks/open-runtime.ts';
import { listenLazily } from '../../../../src/http/lazy-server.ts';

export type TestWorkerOptions = Partial<
  Pick<ConnectAppOptions, 'connectors' | 'callers' | 'cors'>
> & {
  mode?: Partial<DistributedMode>;
  settings?: Partial<WorkerSettings>;
  plugins?: Plugin[];
};

type Sent = { status: number; headers: Json; text: string; json: Json };

export type RestClient = {
  /** The worker's `host:port`. */
  id: string;
  url: string;
  send(method: string, path: string, body?: unknown, headers?: object): Promise<Sent>;
  get(path: string): Promise<Json>;
  /** Returns the connector's state, followed by the state of each task. */
  states(name: string): Promise<string[]>;
  /** Waits until `states` returns the expected states. */
  waitForStates(name: string, ...expected: string[]): Promise<void>;
};

/** `log` has the worker's warnings and errors. */
export type TestWorker = RestClient & { log: string[]; close(): Promise<void> };

/** Only a test that fails waits this long. */
export const POLL_OPTIONS: { timeout: number; interval: number } = {
  timeout: Number(process.env['POLL_TIMEOUT_MS'] ?? 120_000),
  interval: 20,
};

export async function startWorker(
  bootstrapServers: string,
  options: TestWorkerOptions = {},
): Promise<TestWorker> {
  const settings: WorkerSettings = {
    ...defaultWorkerSettings({ bootstrapServers }),
    mode: { ...DEFAULT_MODE, heartbeatIntervalMs: 100, sessionTimeoutMs: 120_000, ...options.mode },
    offsetFlushIntervalMs: 50,
    offsetFlushTimeoutMs: 60_000,
    taskShutdownTimeoutMs: 60_000,
    ...options.settings,
  };
  const log: string[] = [];
  const write = (message: string) => void log.push(message);
  const logger = { level: 'warn', debug() {}, info() {}, warn: write, error: write };
  const runtime = await openTaskRuntime(settings, logger, new PluginCatalog(options.plugins));
  let opening: Promise<FastifyInstance>;
  const server = await listenLazily('127.0.0.1', 0, () => opening);
  const id = `127.0.0.1:${server.port}`;
  const close = async () => {
    await (await opening.catch(() => null))?.close();
    await server.close();
    await runtime.close();
  };
  opening = openConnectApp({
    connectors: [],
    ...options,
    settings,
    runtime,
    logger,
    address: { scheme: 'http', host: '127.0.0.1', port: server.port },
    listenHost: '127.0.0.1',
  });
  await opening.catch(async (error) => {
    await close();
    throw error;
  });
  return { ...restClient(id), log, close };
}

export function restClient(id: string): RestClient {
  const send = (method: string, path: string, body?: unknown, headers = {}) =>
    sendTo(id, method, path, body, headers);
  const get = async (path: string) => (await send('GET', path)).json;
  const states = async (name: string): Promise<string[]> => {
    const { connector, tasks = [] } = await get(`/connectors/${encodeURIComponent(name)}/status`);
    return [connector, ...tasks].map((instance) => instance?.state);
  };
  const reaches = (name: string, ...expected: string[]) =>
    expect.poll(() => states(name), POLL_OPTIONS).toEqual(expected);
  return { id, url: `http://${id}`, send, get, states, waitForStates: reaches };
}

// biome-ignore lint/suspicious/noExplicitAny: tests read arbitrary JSON
export type Json = any;

async function sendTo(id: string, method: string, path: string, body: unknown, given: object) {
  const text = body === undefined || typeof body === 'string' ? body : JSON.stringify(body);
  const type = text !== undefined && {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(text),
  };
  const options = { method, headers: { ...type, ...given }, agent: false };
  const request = httpRequest(`http://${id}${path}`, options).end(text);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const answer = Buffer.concat(await response.toArray()).toString();
  const json =
    answer !== '' && response.headers['content-type']?.includes('json')
      ? JSON.parse(answer)
      : undefined;
  return { status: response.statusCode!, headers: response.headers, text: answer, json };
}
