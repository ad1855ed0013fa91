/** Applies a test's faults to the registry's requests, in the broker's thread. A request that gets a status has no effect. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { HttpApp } from '../../http/lazy-server.ts';
import { errorBody } from '../../http/service-server.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import { TIMER_MAX_MS } from '../../platform/timers.ts';
import { isClientRequest } from '../../protocol/client-kind.ts';
import type { RegistryFaultPort } from '../../protocol/libraries/registry-events.ts';
import { resolveContextPath } from '../http/context-path.ts';
import { registryRequestOf } from '../http/request-kind.ts';

export function withFaults(app: HttpApp, faults: RegistryFaultPort): HttpApp {
  const respond = (request: IncomingMessage, response: ServerResponse, status?: number): void => {
    if (status === undefined) app.routing(request, response);
    else
      response
        .writeHead(status, { 'content-type': 'application/vnd.schemaregistry.v1+json' })
        .end(JSON.stringify(errorBody(status, `injected fault: HTTP ${status}`)));
  };
  return {
    close: () => app.close(),
    routing(request, response) {
      if (!faults.isActive || !isClientRequest(request.headers['user-agent'] ?? null))
        return app.routing(request, response);
      const { method = 'GET', url = '/' } = request;
      const asked = registryRequestOf(method, resolveContextPath(url));
      const { status, delayMs } = faults.onRequest(asked, `${method} ${url.split('?')[0]}`) ?? {};
      if (delayMs === undefined) return respond(request, response, status);
      const timer = setTimeout(respond, Math.min(delayMs, TIMER_MAX_MS), request, response, status);
      // A shutdown closes the connection, and so ends the delay.
      response.once('close', () => clearTimeout(timer));
      timer.unref();
    },
  };
}
