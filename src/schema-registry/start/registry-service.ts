/**
 * Assembles a schema registry from two parts: the registry node, which reads and writes the schemas, and the HTTP app.
 */

import type { FastifyInstance } from 'fastify';
import type { BrokerLogger } from '../../base/logger.ts';
import { BrokerPasswordVerifier } from '../../client/broker-password-verifier.ts';
import { withRetries } from '../../client/retries.ts';
import { REGISTRY_CALLERS_CLIENT_ID } from '../../protocol/client-kind.ts';
import { isAnyHost } from '../../protocol/config/endpoints.ts';
import type { RegistryEventListener } from '../../protocol/libraries/registry-events.ts';
import { authorizeChange } from '../http/authorization.ts';
import { newRegistryApp, type RegistryAppOptions } from '../http/registry-app.ts';
import { RegistryNode } from '../registry-node.ts';
import type { RegistryHost, RegistrySettings } from './registry-settings.ts';

/** Opens the registry, and resolves when it has read all existing schemas. It waits `initTimeoutMs` for unavailable brokers. */
export function openRegistryService(
  settings: RegistrySettings,
  logger: BrokerLogger,
  host?: RegistryHost,
): Promise<FastifyInstance> {
  const onEvent: RegistryEventListener | undefined = settings.reportsRefusals
    ? (event) => void host!.report(event)
    : undefined;
  let attemptCount = 0;
  const open = (): Promise<FastifyInstance> => {
    if (++attemptCount === 2)
      logger.info('waiting for the brokers', {
        'kafkastore.init.timeout.ms': settings.initTimeoutMs,
      });
    return openRegistryApp({ ...settings, logger, onEvent });
  };
  return withRetries({ isOpen: true }, open, settings.initTimeoutMs);
}

async function openRegistryApp(
  options: RegistrySettings & Pick<RegistryAppOptions, 'logger' | 'onEvent'>,
): Promise<FastifyInstance> {
  const { host, port, advertisedHost, certificate, authorizes = false } = options;
  const address = {
    scheme: certificate ? ('https' as const) : ('http' as const),
    host: advertisedHost ?? (isAnyHost(host) ? 'localhost' : host),
    port,
  };
  const client = { clientId: REGISTRY_CALLERS_CLIENT_ID, ...options.callers.client };
  const callers = { ...options.callers, client };
  const passwords = callers.authenticates ? new BrokerPasswordVerifier(callers.client) : null;
  const node = new RegistryNode({ ...options, address });
  const app = newRegistryApp(node, {
    ...options,
    passwords,
    authorizeChange: authorizes
      ? (request) => authorizeChange(callers, node.view, request)
      : undefined,
  });
  app.addHook('onClose', () => node.close());
  try {
    await node.open();
    if (options.joinsElectionAtStartup) node.joinElection();
    await app.ready();
  } catch (error) {
    await app.close();
    throw error;
  }
  return app;
}
