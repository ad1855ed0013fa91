/** A test fixture: an in-memory broker and a REST proxy, called over HTTP. */

import { type Broker, startBroker } from '../../src/index.ts';
import { type RestServer, startRestServer } from '../../src/rest/rest-server.ts';
import type { SchemaPort } from '../../src/rest/schema-port.ts';

export type Json = { readonly [name: string]: unknown };
export type RestResponse = {
  readonly status: number;
  readonly type: string | null;
  // biome-ignore lint/suspicious/noExplicitAny: each test asserts the shape of the response body itself.
  readonly body: any;
};

export const V2 = 'application/vnd.kafka.v2+json';
export const V2_JSON = 'application/vnd.kafka.json.v2+json';
export const V2_BINARY = 'application/vnd.kafka.binary.v2+json';

export class RestProxy {
  readonly broker: Broker;
  readonly server: RestServer;

  private constructor(broker: Broker, server: RestServer) {
    this.broker = broker;
    this.server = server;
  }

  /** Starts the broker and the proxy. With `openSchemas`, it also starts a schema registry. */
  static async start(
    config: Record<string, string | number> = {},
    openSchemas: ((registryUrl: string) => SchemaPort) | null = null,
  ): Promise<RestProxy> {
    const broker = await startBroker({ port: 0, config, schemaRegistry: openSchemas !== null });
    const server = await startRestServer({
      client: { bootstrapServers: broker.bootstrapServers },
      logIn: false,
      host: '127.0.0.1',
      port: 0,
      certificate: null,
      openSchemas: openSchemas && (async () => openSchemas(broker.schemaRegistryUrl!)),
      onFailure: (error) => {
        throw error;
      },
    });
    return new RestProxy(broker, server);
  }

  async stop(): Promise<void> {
    await this.server.close();
    await this.broker.stop();
  }

  /** Sends a request. A string `body` is sent unchanged, and any other value as JSON. */
  async request(
    method: string,
    path: string,
    body?: unknown,
    headers: Record<string, string> = {},
  ): Promise<RestResponse> {
    const type = path.startsWith('/v3') ? 'application/json' : V2;
    const response = await fetch(`${this.server.url}${path}`, {
      method,
      headers: { ...(body !== undefined && { 'content-type': type }), ...headers },
      ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    const text = await response.text();
    return {
      status: response.status,
      type: response.headers.get('content-type'),
      body: text === '' ? null : JSON.parse(text),
    };
  }

  async createTopic(name: string, partitions: number): Promise<void> {
    const { clusterId } = await this.cluster();
    const topic = { topic_name: name, partitions_count: partitions };
    const { status } = await this.request('POST', `/v3/clusters/${clusterId}/topics`, topic);
    if (status !== 201) throw new Error(`${name} was not made: ${status}`);
  }

  async cluster(): Promise<{ readonly clusterId: string }> {
    const { body } = await this.request('GET', '/v3/clusters');
    return { clusterId: body.data[0].cluster_id };
  }
}
