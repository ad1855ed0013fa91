import { registryEventListener } from '../../broker/runtime/client-event-channel.ts';
import { startEmbeddedRegistry } from '../../schema-registry/start/embedded-registry.ts';
import {
  readRegistryBehavior,
  registryProperties,
} from '../../schema-registry/start/registry-properties.ts';
import { rejectIgnoredHttps } from '../../services/settings/server-properties.ts';
import type { PreparedService, RegistrySpec } from './service-spec.ts';

export function prepareRegistry({
  kind,
  host,
  otherHosts,
  port,
  access,
  environment = {},
}: RegistrySpec): PreparedService {
  const properties = registryProperties({ environment });
  const behavior = readRegistryBehavior(properties);
  return {
    kind,
    host,
    port,
    variables: properties.appliedVariables(),
    async start({ embedding, login, registryPorts, restoreCount, warn }) {
      if (!embedding.certificate) rejectIgnoredHttps(properties);
      for (const warning of properties.embeddedWarnings(host !== undefined)) warn(warning);
      const options = {
        ...embedding,
        onEvent: registryEventListener(registryPorts.onEvent),
        faults: registryPorts.faults,
        epoch: restoreCount,
        host,
        otherHosts,
        port,
        listener: access?.listener,
      };
      const registry = await startEmbeddedRegistry(options, access?.login ?? login, behavior);
      return { kind, topic: behavior.topic, ...registry };
    },
  };
}
