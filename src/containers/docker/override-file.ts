/**
 * Writes the Compose file that puts Odradek's image into a project. Compose merges mounts by their target, so an empty
 * `tmpfs` takes the place of each mount with Kafka's data. A recreated container inherits no `tmpfs`, in either direction.
 */

import { existsSync } from 'node:fs';
import { isAbsolute, posix, relative, sep } from 'node:path';
import { SHORT_WAITS_VARIABLE } from '../../start/short-waits.ts';
import { repositoryOf, TOOLBOX_IMAGE } from '../compose/roles.ts';
import { imageOf } from '../compose/service-image.ts';
import { REPLACES_VARIABLE } from '../image/images.ts';
import { REPLACES_LABEL } from './docker-cli.ts';
import { IMAGE_VOLUME, likelyDataVolumes, sourceOf, ZOOKEEPER_DATA } from './kafka-data.ts';
import type { ServicePlan } from './project-plan.ts';
import type { Replacement } from './replacement.ts';

/** No replaced image declares a volume at this path, so real Kafka never inherits Odradek's data. */
const OWN_VOLUME = '/var/lib/odradek';

export type OverrideSettings = {
  readonly image: string;
  /** Whether Compose may download the image. */
  readonly isPulled: boolean;
  readonly platform: string;
  /** The value of `--pull`, for the services that keep their image. */
  readonly pullPolicy: string | undefined;
  /** Whether the command is `down`, which must not count Kafka's volumes among those that it may delete. */
  readonly isDown: boolean;
  readonly projectDirectory: string;
  readonly shortWaits?: boolean | undefined;
};

export function overrideFileText(
  plans: readonly ServicePlan[],
  settings: OverrideSettings,
): string {
  const services = plans.flatMap((plan) => {
    const hidden = hiddenTargets(plan, plans, settings.projectDirectory);
    const fields =
      plan.replacement === undefined
        ? {
            ...(settings.pullPolicy !== undefined && { pull_policy: settings.pullPolicy }),
            ...(hidden.length > 0 && { volumes: emptyMounts(plan, hidden) }),
          }
        : replacedFields(plan, plan.replacement, hidden, settings);
    return Object.keys(fields).length === 0 ? [] : [[plan.name, fields]];
  });
  const volumes = [
    ...plans.flatMap((it) => (it.replacement?.data.survivesDown ? `"${ownVolumeOf(it)}": {}` : [])),
    // Compose never deletes an external volume.
    ...(settings.isDown ? kafkaVolumes(plans) : []).map(
      (it) => `${JSON.stringify(it)}: !override {external: true}`,
    ),
  ];
  const json = JSON.stringify(Object.fromEntries(services)).split('$').join('$$');
  return `services: ${json}\nvolumes: {${volumes.join(', ')}}\n`;
}

/** Returns the targets at which a service would reach real Kafka's data. A helper, such as a `chown`, must not either. */
export function hiddenTargets(
  plan: ServicePlan,
  plans: readonly ServicePlan[],
  projectDirectory: string,
): string[] {
  const own = [...(plan.replacement?.data.mounts.keys() ?? [])];
  const isHelper =
    plan.role === 'set-up' || (plan.part !== 'broker' && TOOLBOX_IMAGE.test(repositoryOf(plan)));
  if (plan.replacement === undefined && !isHelper) return [];
  // A broker that mounts the whole project shares it with services that only need their scripts.
  const isProject = (source: string): boolean =>
    isAbsolute(source) && contains(source, projectDirectory);
  const sources = dataSources(plans).filter((it) => !isProject(it));
  const shared = [...plan.mounts].filter(([, it]) => sources.includes(sourceOf(it)));
  const whole = [...own, ...shared.map(([target]) => target)];
  const directories = plans
    .flatMap(({ replacement }) => replacement?.data.hostDirectories ?? [])
    .filter((it) => !isProject(it));
  const overlapping = [...plan.mounts].flatMap(([target, it]) =>
    'path' in it && !whole.includes(target) ? overlaps(plan, target, it.path, directories) : [],
  );
  return [...new Set([...whole, ...overlapping])];
}

/** Returns where a bind mount shows data, because its source is inside one of `directories`, or above some. */
function overlaps(
  { mounts, tmpfs }: ServicePlan,
  target: string,
  source: string,
  directories: readonly string[],
): string[] {
  if (directories.some((it) => contains(it, source))) return [target];
  // Docker would create a missing mount point on the host.
  return directories
    .filter((it) => contains(source, it) && existsSync(it))
    .map((it) => posix.join(target, ...relative(source, it).split(sep)))
    .filter((it) => !mounts.has(it) && !tmpfs.includes(it));
}

function contains(directory: string, path: string): boolean {
  const way = relative(directory, path);
  return !isAbsolute(way) && way.split(sep)[0] !== '..';
}

function dataSources(plans: readonly ServicePlan[]): string[] {
  const mounts = plans.flatMap(({ replacement, part }) =>
    [...(replacement?.data.mounts ?? [])].filter(
      ([target]) => part === 'broker' || ZOOKEEPER_DATA.test(target),
    ),
  );
  return mounts.map(([, it]) => sourceOf(it)).filter((it) => it !== '');
}

/** Returns the named volumes of brokers and their ZooKeepers, except those that only pass files from other services. */
function kafkaVolumes(plans: readonly ServicePlan[]): string[] {
  const volumesOf = ({ mounts }: ServicePlan): string[] =>
    [...mounts.values()].flatMap((it) => ('volume' in it && it.volume) || []);
  const servers = plans.filter(({ part }) => part === 'broker' || part === 'zookeeper');
  const ofOthers = plans.filter((it) => !servers.includes(it)).flatMap(volumesOf);
  const data = dataSources(plans);
  const volumes = servers.flatMap((server) =>
    volumesOf(server).filter(
      (it) => !server.replacement || data.includes(it) || !ofOthers.includes(it),
    ),
  );
  const unrecognized = plans.filter(
    (it) =>
      (it.part === null || it.part === 'set-up') &&
      it.replacement === undefined &&
      imageOf(it)?.vendor !== 'odradek',
  );
  return [...new Set([...volumes, ...unrecognized.flatMap(likelyDataVolumes)])];
}

function replacedFields(
  plan: ServicePlan,
  { data, variables, fields }: Replacement,
  hidden: readonly string[],
  { image, isPulled, platform, pullPolicy, shortWaits }: OverrideSettings,
): object {
  const isBroker = plan.part === 'broker';
  const source = data.survivesDown ? { source: ownVolumeOf(plan) } : {};
  const isCovered = plan.mounts.has(IMAGE_VOLUME) || plan.tmpfs.includes(IMAGE_VOLUME);
  return {
    image,
    platform,
    pull_policy: isPulled ? (pullPolicy ?? 'missing') : 'never',
    labels: { [REPLACES_LABEL]: plan.image },
    environment: {
      ...variables,
      [REPLACES_VARIABLE]: plan.image,
      ...(isBroker && { ODRADEK_LOG_DIR: `${OWN_VOLUME}/data` }),
      ...(isBroker && shortWaits !== undefined && { [SHORT_WAITS_VARIABLE]: String(shortWaits) }),
    },
    volumes: [
      ...emptyMounts(plan, isCovered ? hidden : [...hidden, IMAGE_VOLUME]),
      ...(isBroker ? [{ type: 'volume', ...source, target: OWN_VOLUME }] : []),
    ],
    ...fields,
  };
}

function emptyMounts({ writtenTargets }: ServicePlan, targets: readonly string[]): object[] {
  return targets.map((it) => ({ type: 'tmpfs', target: writtenTargets.get(it) ?? it }));
}

function ownVolumeOf({ name }: ServicePlan): string {
  return `odradek-${name}`;
}
