/** A broker with every HTTP service, as `odradek start --testing --console --schema-registry --rest` runs them. */

import { request } from 'node:http';
import type { BrokerProcess } from '../../src/broker/runtime/broker-process.ts';
import { launchWithApi } from '../testing/launch-with-api.ts';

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
  const log: string[] = [];
  const launch = await launchWithApi({
    adminPort: 0,
    console: true,
    overrides: new Map(Object.entries(overrides)),
    users:
      users.length === 0
        ? undefined
        : new Map(users.map((it) => it.split(':') as [string, string])),
    services: [
      { kind: 'schemaRegistry', port: 0 },
      { kind: 'rest', port: 0 },
    ],
    logLevel: 'warn',
    logOutput: { write: (line) => void log.push(JSON.parse(line).msg) },
  });
  const { adminUrl, schemaRegistryUrl, restUrl } = launch.addresses;
  return {
    broker: launch.nodes.process!,
    urls: { admin: adminUrl!, registry: schemaRegistryUrl!, rest: restUrl! },
    log,
    [Symbol.asyncDispose]: () => launch.stop(),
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
      Promise.all([response.toArray(), written]).then(([chunks]) => {
        resolve({ status: response.statusCode!, text: Buffer.concat(chunks).toString() });
      }, reject);
    });
    // An early response can overtake a large body. If the test ended then, the write would fail without a listener.
    const written = new Promise((done) => sent.once('finish', done).once('close', done));
    sent.on('error', reject).end(bytes);
  });
}
