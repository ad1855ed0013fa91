/** A broker with every HTTP service, as `odradek start --testing --console --schema-registry --rest` runs them. */
import { request } from 'node:http';
import type { BrokerLogger } from '../../src/base/logger.ts';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import type { BrokerProcess } from '../../src/broker/runtime/broker-process.ts';
import { registryService } from '../../src/cli/start/registry-service.ts';
import { restService } from '../../src/cli/start/rest-service.ts';
import { ServiceGroup } from '../../src/cli/start/service-group.ts';
import { secureStart } from '../../src/cli/start/start-security.ts';
import { nodeProperties } from '../../src/start/node-properties.ts';
import { newTestingProcess } from '../../src/testing/http/testing-process.ts';

export type AllServices = {
  readonly broker: BrokerProcess;
  readonly urls: { readonly admin: string; readonly registry: string; readonly rest: string };
  /** The warnings and errors that the broker has logged. */
  readonly log: readonly string[];
  [Symbol.asyncDispose](): Promise<void>;
};

/** `users` are the values of `--user`. */
export async function startAllServices(
  overrides: Readonly<Record<string, string>> = {},
  users: readonly string[] = [],
): Promise<AllServices> {
  const port = 'listeners' in overrides ? {} : { port: 0 };
  const options = {
    ...port,
    adminPort: 0,
    memory: true,
    console: true,
    overrides: new Map(Object.entries(overrides)),
  };
  const secured = users.length === 0 ? undefined : secureStart(options, users, false);
  const config = new KafkaConfig(nodeProperties({ ...options, security: secured?.security }));
  const log: string[] = [];
  const keep = (message: string): void => void log.push(message);
  const logger: BrokerLogger = { debug() {}, info() {}, warn: keep, error: keep };
  const broker = newTestingProcess({ config, logger });
  await broker.start();
  const serviceGroup = new ServiceGroup(broker);
  const starts = [registryService({ port: 0, secured }), restService({ port: 0, secured })];
  const lines = await serviceGroup.start(starts, config, logger);
  const [registry = '', rest = ''] = lines.map((line) => line.split(' ').at(-1)!);
  return {
    broker,
    urls: { admin: broker.adminUrl!, registry, rest },
    log,
    [Symbol.asyncDispose]: () => serviceGroup.stop(),
  };
}

export type Sent = { readonly status: number; readonly text: string };

/** Unlike `fetch`, this sends only the given headers, any Host, and a body with GET. It always connects to `url`. */
export function send(
  url: string,
  route: string,
  headers: Readonly<Record<string, string>> = {},
  body?: unknown,
): Promise<Sent> {
  const [method, path] = route.split(' ');
  const { hostname: host, port } = new URL(url);
  const bytes = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  const typed = bytes && { 'content-type': 'application/json', 'content-length': bytes.length };
  const options = { host, port, method, path, headers: { ...typed, ...headers } };
  return new Promise((resolve, reject) => {
    const sent = request(options, (response) => {
      response.toArray().then((chunks) => {
        resolve({ status: response.statusCode!, text: Buffer.concat(chunks).toString() });
      }, reject);
    });
    sent.on('error', reject).end(bytes);
  });
}
