/** The helpers of `kafka.connector(name)`, which use Connect's REST API. */

import type { EmbeddedConnect } from '../../connect/start/embedded-connect.ts';
import { sendJsonRequest } from '../../http/service-client.ts';
import { checkOptions } from '../../start/option-validation.ts';
import {
  type FindCauses,
  SEED_TIMEOUT_MS,
  WAIT_OPTION_TYPES,
  type WaitOptions,
  waitFor,
  withCauses,
  withinTimeout,
} from '../wait.ts';
import type { ConnectorStatus, TestConnector } from './connect-types.ts';

type ConnectAddress = Pick<EmbeddedConnect, 'url' | 'login' | 'ca'>;

const NOT_FOUND = 404;

export function testConnector(
  connect: ConnectAddress | null,
  name: string,
  defaultTimeoutMs: number,
  findCauses: FindCauses,
): TestConnector {
  if (connect === null) throw new Error('Connect is not running: set the connect option');
  if (typeof name !== 'string' || name === '')
    throw new TypeError(`invalid connector name: ${String(name)}`);
  const path = `/connectors/${encodeURIComponent(name)}`;
  const status = (): Promise<ConnectorStatus | null> => request(connect, 'GET', `${path}/status`);
  const within = <Result>(
    method: string,
    options: WaitOptions,
    work: () => Promise<Result>,
  ): Promise<Result> => {
    checkOptions(method, options, WAIT_OPTION_TYPES);
    return withinTimeout(
      `${method}() of connector ${name}`,
      options.timeoutMs ?? defaultTimeoutMs,
      work,
    );
  };
  return {
    status: async (options = {}) => within('status', options, status),
    async apply(config, options = {}) {
      const put = (): Promise<unknown> => request(connect, 'PUT', `${path}/config`, config);
      await within(
        'apply',
        { timeoutMs: Math.max(defaultTimeoutMs, SEED_TIMEOUT_MS), ...options },
        put,
      );
    },
    async delete(options = {}) {
      await within('delete', options, () => request(connect, 'DELETE', path));
    },
    async ready(options = {}) {
      checkOptions('ready', options, WAIT_OPTION_TYPES);
      const waiting = waitFor<ConnectorStatus>(
        `connector ${name} to run`,
        options.timeoutMs ?? defaultTimeoutMs,
        async () => {
          const found = await status();
          if (found === null) return { instead: 'it does not exist' };
          const parts = [
            { what: 'the connector', ...found.connector },
            ...found.tasks.map((it) => ({ what: `task ${it.id}`, ...it })),
          ];
          const failed = parts.find(({ state }) => state === 'FAILED');
          if (failed !== undefined)
            throw new Error(`connector ${name}: ${failed.what} has failed: ${failed.trace}`);
          if (parts.every(({ state }) => state === 'RUNNING')) return { found };
          return { instead: parts.map(({ what, state }) => `${what} is ${state}`).join(', ') };
        },
      );
      return withCauses(waiting, findCauses);
    },
  };
}

/** Deletes the connectors whose names end with `ending`. */
export async function deleteConnectors(connect: ConnectAddress, ending: string): Promise<void> {
  for (const name of (await request<string[]>(connect, 'GET', '/connectors')) ?? []) {
    if (name.endsWith(ending))
      await request(connect, 'DELETE', `/connectors/${encodeURIComponent(name)}`);
  }
}

/** Returns the response's JSON, or null if it has none or the connector does not exist. */
async function request<Body>(
  connect: ConnectAddress,
  method: string,
  path: string,
  json?: object,
): Promise<Body | null> {
  const response = await sendJsonRequest(connect, method, path, json);
  if (response.status === NOT_FOUND || response.body.length === 0) return null;
  const parsed = JSON.parse(response.body.toString());
  if (response.status >= 400) throw new Error(`${method} ${path} failed: ${parsed.message}`);
  return parsed as Body;
}
