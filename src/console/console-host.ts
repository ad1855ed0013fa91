/** What the console's handlers, which run in a worker thread, can use besides their Kafka client. */
import type { ServiceAddress } from '../services/local-services.ts';
import type { FlowClient } from './api-types.ts';
import type { Downloads } from './records/downloads.ts';

/** The services that the console sends requests to. */
export type ServiceName = 'schema-registry' | 'connect';

/** The functions in the broker's thread that the console's worker thread can call. */
export type ConsoleHost = {
  readonly flowClients: () => Promise<FlowClient[]>;
  /** Returns the address of a service, or null if it does not run in the broker's process. */
  readonly findService: (name: ServiceName) => Promise<ServiceAddress | null>;
};

export type ConsoleContext = { readonly host: ConsoleHost; readonly downloads: Downloads };
