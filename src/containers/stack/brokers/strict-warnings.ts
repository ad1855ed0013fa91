/** Warns about a broker that works here, although the real image's broker would refuse to start or have no groups. */
import { propertiesFromEnvironment } from '../../../platform/config/environment.ts';
import { modeOf } from '../../../protocol/config/strict-mode.ts';
import { entriesOf, listenerNameOf } from '../../image/container-listeners.ts';
import { MOUNTED_CONFIGS } from '../../image/container-options.ts';
import { isBitnami } from '../../image/images.ts';
import type { Properties, ServerCall } from '../../shell/machine.ts';
import type { ServerContext } from '../server.ts';
import type { BrokerPlan } from './broker-plan.ts';

const OFFSETS_REPLICAS = 'offsets.topic.replication.factor';
/** The other images start from Kafka's sample file, which sets the factor to 1. */
const VENDORS_WITH_KAFKA_DEFAULTS: readonly string[] = ['apache', 'confluentinc'];

/** `isAlone` is true if the broker is the only one of its cluster. */
export function strictWarnings(
  plan: BrokerPlan,
  call: ServerCall,
  isAlone: boolean,
  { container: { image, files } }: ServerContext,
): string[] {
  if (plan.isRedpanda || image.vendor === 'odradek' || !modeOf(plan.properties).isStrict) return [];
  const hasFile = call.configFile !== undefined || files.list(MOUNTED_CONFIGS).length > 0;
  // Unlike `plan.given`, the variables do not have the controller listener that Odradek derives.
  const configs = hasFile
    ? plan.given
    : new Map([
        ...propertiesFromEnvironment(Object.fromEntries(call.variables)),
        ...(call.overrides ?? []),
      ]);
  const listeners =
    configs.get('listeners') ??
    (isBitnami(image) ? undefined : configs.get('advertised.listeners'));
  // Without listeners, the images use a complete default config.
  if (listeners === undefined) return [];
  const lacksController =
    plan.zookeeper === undefined && lacksControllerListener(configs, listeners);
  const lacksReplicas =
    isAlone &&
    VENDORS_WITH_KAFKA_DEFAULTS.includes(image.vendor) &&
    !plan.properties.has(OFFSETS_REPLICAS);
  return [
    lacksController &&
      `the real ${image.name} does not start without a controller listener: ` +
        'add one to listeners, and name it in controller.listener.names',
    lacksReplicas &&
      `consumer groups hang on the real ${image.name}, ` +
        `because one broker cannot create __consumer_offsets with 3 replicas: set ${OFFSETS_REPLICAS} to 1`,
  ].filter((it) => it !== false);
}

function lacksControllerListener(configs: Properties, listeners: string): boolean {
  const roles = entriesOf(configs.get('process.roles') ?? 'controller');
  const names = entriesOf(configs.get('controller.listener.names') ?? 'CONTROLLER').map(
    listenerNameOf,
  );
  return (
    roles.includes('controller') &&
    !entriesOf(listeners).some((it) => names.includes(listenerNameOf(it)))
  );
}
