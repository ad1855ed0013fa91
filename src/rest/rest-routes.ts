/** Assembles the REST proxy from its routes, the callers' Kafka clients and the consumer instances. */

import type { FastifyInstance } from 'fastify';
import { BrokerPasswordVerifier } from '../client/broker-password-verifier.ts';
import { withSaslProtocol } from '../client/caller-authorization.ts';
import type { ClientOptions } from '../client/client.ts';
import type { Url } from '../http/fastify.ts';
import { serveMetrics } from '../http/metrics.ts';
import { admitCallers, sendJson } from '../http/service-app.ts';
import type { ApiSettings } from '../http/service-server.ts';
import { Callers } from './callers.ts';
import { JsonList } from './json-list.ts';
import { openApi } from './open-api.ts';
import { checkMediaType, limitBody, newRestApp, type Route } from './rest-app.ts';
import type { OpenSchemas } from './schema-port.ts';
import { Consumers } from './v2/consumers.ts';
import { v2Routes } from './v2/routes.ts';
import { v3Routes, v3StreamRoute } from './v3/routes.ts';

/** The settings from Confluent REST Proxy's configuration that apply to both a standalone and an embedded proxy. */
export type RestBehavior = Pick<ApiSettings, 'cors'> & {
  readonly consumers?: {
    /** `consumer.instance.timeout.ms`: an idle consumer instance is closed after this long. Default: 5 minutes. */
    readonly instanceTimeoutMs?: number | undefined;
    /**
     * `consumer.request.timeout.ms`: how long a read waits for records, unless its instance sets a value. Default: 1
     * second.
     */
    readonly requestTimeoutMs?: number | undefined;
  };
};

export type RestAppOptions = RestBehavior &
  ApiSettings & {
    /** How the proxy connects to the brokers. */
    readonly client: ClientOptions;
    /**
     * Whether callers use Basic authentication with their Kafka credentials, and the proxy acts under their principal.
     */
    readonly logIn: boolean;
    /** Opens the schema registry client. If null, the formats that need a schema are refused. */
    readonly openSchemas: OpenSchemas | null;
    /** Called for internal errors. */
    readonly onFailure: (error: unknown) => void;
  };

/** Opens the proxy's app. Closing it closes all consumer instances, which leave their groups. */
export async function openRestApp(options: RestAppOptions): Promise<FastifyInstance> {
  const client = options.logIn ? withSaslProtocol(options.client) : options.client;
  const callers = new Callers({ client, authenticates: options.logIn }, options.openSchemas);
  const consumers = new Consumers(
    options.consumers?.instanceTimeoutMs,
    options.consumers?.requestTimeoutMs,
  );
  const app = newRestApp(options.onFailure);
  const passwords = options.logIn ? new BrokerPasswordVerifier(client) : null;
  admitCallers(app, { ...options, realm: 'Kafka', passwords }, Boolean(options.certificate));
  app.addHook('onClose', async () => {
    await consumers.close();
    await callers.close();
  });
  const routes = [...v2Routes(consumers), ...v3Routes()];
  const stream = v3StreamRoute();
  app.addHook('onRequest', checkMediaType);
  serveMetrics(app, 'rest', (text) => {
    text.gauge('odradek_rest_consumer_instances', 'Open consumer instances.', consumers.count);
  });
  app.get('/', () => ({}));
  app.get('/openapi.json', () => openApi([...routes, stream]));
  app.register(async (scope) => {
    scope.addHook('onRequest', limitBody);
    addRoutes(scope, callers, routes);
  });
  app.register(async (scope) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', (_request, body, done) => done(null, body));
    addRoutes(scope, callers, [stream]);
  });
  await app.ready();
  return app;
}

function addRoutes(app: FastifyInstance, callers: Callers, routes: readonly Route[]): void {
  for (const [method, url, , handler] of routes) {
    app.route<Url>({
      method,
      url,
      // The records route has no HEAD method, because a HEAD request would consume records without delivering them.
      exposeHeadRoute: !url.endsWith('/records'),
      handler: async (request, reply) => {
        const answer = await callers.use(request.headers.authorization, (caller) => {
          return handler(caller, request, reply);
        });
        // The handler has sent the response itself.
        if (answer === reply) return reply;
        if (answer instanceof JsonList) return reply.send(answer.stream());
        if (answer !== undefined) return sendJson(reply, JSON.stringify(answer));
        // Keep a status that the handler has set, such as 201.
        if (reply.statusCode === 200) reply.code(204);
        return reply.removeHeader('content-type').send();
      },
    });
  }
}
