/** Decides what a replaced broker does with a config or a jar that lies beside Kafka's data. */
import { parseProperties } from '../../base/text/properties.ts';
import { RefusalError } from '../../interpreter/errors.ts';
import { MountedFiles } from '../compose/mounted-files.ts';
import { imageOf } from '../compose/service-image.ts';
import { isBitnami } from '../image/images.ts';
import { findUnreadBrokerFile } from '../image/unread-files.ts';
import type { DataAccess } from './hidden-data.ts';
import type { ServicePlan } from './project-plan.ts';

const BITNAMI_CONFIG = '/bitnami/kafka/config/server.properties';
/** The plan of a cluster rests on the variables, which a file with these configs could contradict. */
const DESCRIBES_NODE =
  /^(?:(?:node|broker)\.id$|process\.|controller\.|zookeeper\.|inter\.broker|sasl\.|ssl\.)|listener|class/;

/** Returns the file that the broker is to read as its `server.properties`, and a file that it leaves unread. */
export function restoredConfig(
  plan: ServicePlan,
  { restored }: DataAccess,
): { read?: string | undefined; unread?: string | undefined } {
  if (plan.component !== 'broker' || plan.replacement === undefined || restored.size === 0)
    return {};
  const files = new MountedFiles(new Map([...restored].map(([it, path]) => [it, { path }])));
  try {
    const isRead =
      isBitnami(imageOf(plan)!) &&
      ![...plan.mounts.keys()].some((it) => it.startsWith('/mnt/shared')) &&
      files.has(BITNAMI_CONFIG) &&
      ![...parseProperties(files.readText(BITNAMI_CONFIG)).keys()].some((it) =>
        DESCRIBES_NODE.test(it),
      );
    const read = isRead ? BITNAMI_CONFIG : undefined;
    return { read, unread: findUnreadBrokerFile(files.paths.filter((it) => it !== read)) };
  } catch (error) {
    if (error instanceof RefusalError || (error as NodeJS.ErrnoException).syscall)
      return { unread: `any config in ${[...restored.keys()].join(', ')}` };
    throw error;
  }
}
