/**
 * Finds the projects that already use a broker which kept its image in an earlier release. Its containers and volumes hold
 * real Kafka's data, so replacing that image unasked would take the topics from a project that has worked.
 */
import { readdirSync } from 'node:fs';
import type { ComposeProject } from '../compose/file/project.ts';
import { isServerByCommands } from '../compose/roles.ts';
import { DEBEZIUM_KAFKA } from '../image/images.ts';
import type { ProjectContainer } from './docker-cli.ts';
import { sourceOf } from './kafka-data.ts';
import { ownVolumeName } from './override-file.ts';
import type { ServicePlan } from './project-plan.ts';

export function isNewlyReplaced(plan: ServicePlan): boolean {
  const { image, declaredImage, component, replacement } = plan;
  if (replacement === undefined) return false;
  const isDebezium = declaredImage === undefined && DEBEZIUM_KAFKA.test(image);
  return isDebezium || (component === 'broker' && isServerByCommands(plan));
}

/** `volumes` has the names of the daemon's volumes. A service that has run as Odradek goes on doing so. */
export function hasEarlierData(
  plan: ServicePlan,
  project: ComposeProject,
  containers: readonly ProjectContainer[],
  volumes: readonly string[],
): boolean {
  if (containers.some((it) => it.service === plan.name && !it.isOurs)) return true;
  if (hasRunAsOdradek(plan, project, containers, volumes)) return false;
  const { mounts, hostDirectories } = plan.replacement!.data;
  const names = [...mounts.values()].map((it) => project.volumes.get(sourceOf(it))?.name);
  return volumes.some((it) => names.includes(it)) || hostDirectories.some(mayHoldData);
}

export function hasRunAsOdradek(
  plan: ServicePlan,
  project: ComposeProject,
  containers: readonly ProjectContainer[],
  volumes: readonly string[],
): boolean {
  const own = containers.filter((it) => it.service === plan.name);
  if (own.length > 0) return own.every((it) => it.isOurs);
  return volumes.includes(ownVolumeName(project, plan));
}

function mayHoldData(directory: string): boolean {
  try {
    return readdirSync(directory).some((it) => !it.startsWith('.'));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}
