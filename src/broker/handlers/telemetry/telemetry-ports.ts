/** The dependencies of the telemetry handlers: the known client instances and their pushed metrics. */

import type { Uuid } from '../../../base/uuid.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ClientInstances } from '../../core/telemetry/client-instances.ts';
import type { ClientMetrics } from '../../core/telemetry/client-metrics.ts';
import type { ClientAttributes } from '../../core/telemetry/subscriptions.ts';
import type { HandlerPorts } from '../handler-ports.ts';

export interface TelemetryPorts extends HandlerPorts {
  readonly clientInstances: ClientInstances;
  readonly clientMetrics: ClientMetrics;
}

export function attributesOf(clientInstanceId: Uuid, context: RequestContext): ClientAttributes {
  const { requester, clientId } = context;
  return {
    client_instance_id: clientInstanceId,
    client_id: clientId,
    client_software_name: requester.clientSoftwareName || null,
    client_software_version: requester.clientSoftwareVersion || null,
    client_source_address: requester.host,
    client_source_port: String(requester.remotePort),
  };
}
