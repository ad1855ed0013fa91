/** Opens the REST proxy in its worker thread. */
import type { FastifyInstance } from 'fastify';
import type { BrokerLogger } from '../../base/logger.ts';
import { openRestApp } from '../rest-routes.ts';
import { restPorts } from './rest-ports.ts';
import type { RestSettings } from './rest-settings.ts';

export async function openRestService(
  { registry, ...options }: RestSettings,
  logger: BrokerLogger,
): Promise<FastifyInstance> {
  const { forgetCached, ...ports } = restPorts(registry, logger);
  // The consumer instances outlast a restore, like any other client.
  return Object.assign(await openRestApp({ ...options, ...ports }), { forgetCached });
}
