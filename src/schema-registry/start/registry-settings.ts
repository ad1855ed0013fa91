/** What a schema registry is opened with, wherever it runs. This file loads none of the registry's code. */

import type { ApiSettings } from '../../http/service-server.ts';
import type {
  RegistryEvent,
  RegistryEventListener,
} from '../../protocol/libraries/registry-events.ts';
import type { HttpService, ServiceSite } from '../../services/service-site.ts';
import type { RegistryAppOptions } from '../http/registry-app.ts';
import type { StoreSettings } from '../registry-node.ts';

export const REGISTRY_SERVICE: HttpService = {
  name: 'schema-registry',
  title: 'schema registry',
  limits: { connectionsMax: 2000 },
};

/** The registry options that Confluent's settings control. */
export type RegistryBehavior = StoreSettings &
  Pick<ApiSettings, 'cors'> & {
    /** `kafkastore.init.timeout.ms`: how long the registry waits for unavailable brokers. Default: that of its site. */
    readonly initTimeoutMs?: number | undefined;
  };

export type RegistrySite = ServiceSite &
  Pick<RegistryAppOptions, 'omitsGuids'> & {
    /** Whether changing a subject requires ACLs on the subject's topic. Default: false. */
    readonly authorizes?: boolean | undefined;
    /** Whether the registry joins the leader election at startup, instead of at its first write. */
    readonly joinsElectionAtStartup: boolean;
    /** Whether the registry reports its refusals to its `RegistryHost`. Default: false. */
    readonly reportsRefusals?: boolean;
  };

export type RegistrySettings = StoreSettings & RegistrySite;

/** What the registry's thread may call in the broker's thread. */
export type RegistryHost = { readonly report: (event: RegistryEvent) => Promise<void> };

export function registryHost(onEvent: RegistryEventListener | undefined): RegistryHost {
  return { report: async (event) => onEvent?.(event) };
}

export function registrySettings(behavior: RegistryBehavior, site: RegistrySite): RegistrySettings {
  return { ...behavior, ...site, initTimeoutMs: behavior.initTimeoutMs ?? site.initTimeoutMs };
}
