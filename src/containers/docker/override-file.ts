/**
 * Writes the Compose file that puts Odradek's image into a project. Compose merges mounts by their target, so an empty
 * `tmpfs` takes the place of each mount with Kafka's data. Real Kafka's container cannot inherit a `tmpfs`. recreation.ts guards
 * the other direction.
 */

import { join, posix } from 'node:path';
import { SHORT_WAITS_VARIABLE } from '../../start/short-waits.ts';
import type { ComposeProject } from '../compose/file/project.ts';
import { imageOf } from '../compose/service-image.ts';
import { MOUNTED_CONFIGS } from '../image/container-options.ts';
import { REPLACES_VARIABLE } from '../image/images.ts';
import {
  GENERATION_VARIABLE,
  LOG_DIR_VARIABLE,
  VOLATILE_VARIABLE,
} from '../image/runtime/record-directory.ts';
import { type Generation, generationLabels, REPLACES_LABEL } from './container-labels.ts';
import { type DataAccess, dataAccessOf, dataSources } from './hidden-data.ts';
import { IMAGE_VOLUME, isBelow, likelyDataVolumes } from './kafka-data.ts';
import type { ServicePlan } from './project-plan.ts';
import type { Replacement } from './replacement.ts';
import { restoredConfig } from './restored-config.ts';

/** No replaced image declares a volume at this path, so real Kafka never inherits Odradek's data. */
export const OWN_VOLUME = '/var/lib/odradek';

export type OverrideSettings = {
  readonly image: string;
  /** Whether Compose may download the image. */
  readonly isPulled: boolean;
  /** The daemon's platform, if there is a daemon. */
  readonly platform: string | undefined;
  /** The value of `--pull`, for the services that keep their image. */
  readonly pullPolicy: string | undefined;
  /** Whether the command is `down`, which must not count Kafka's volumes among those that it may delete. */
  readonly isDown: boolean;
  readonly projectDirectory: string;
  /** The brokers whose own volume `down` must leave. */
  readonly sparedServices?: readonly string[];
  readonly generations?: ReadonlyMap<string, Generation>;
  readonly shortWaits?: boolean | undefined;
};

export function overrideFileText(
  plans: readonly ServicePlan[],
  settings: OverrideSettings,
): string {
  const services = plans.flatMap((plan) => {
    const view = dataAccessOf(plan, plans, settings.projectDirectory);
    const base =
      plan.replacement === undefined
        ? {
            ...(settings.pullPolicy !== undefined && { pull_policy: settings.pullPolicy }),
            ...(view.hidden.size > 0 && { volumes: mountsFor(plan, view) }),
          }
        : replacedFields(plan, plan.replacement, view, settings);
    // Unlike a volume of that type, this field never inherits the mount that an earlier container had at its path.
    const fields = { ...base, ...(view.emptied.length > 0 && { tmpfs: view.emptied }) };
    // Compose would build a declared image under the name of Odradek's.
    const built = plan.replacement && plan.declaredImage ? ['build'] : [];
    const removed = [...built, ...(plan.replacement?.removed ?? [])];
    const reset = removed.map((it) => `"${it}": !reset null,`).join('');
    const text = `${JSON.stringify(plan.name)}: {${reset}${JSON.stringify(fields).slice(1)}`;
    return Object.keys(fields).length === 0 ? [] : [escaped(text)];
  });
  // Compose never deletes an external volume.
  const own = (plan: ServicePlan): string =>
    `"${ownVolumeOf(plan)}": ${settings.sparedServices?.includes(plan.name) ? '{external: true}' : '{}'}`;
  const volumes = [
    ...plans.filter((it) => it.replacement?.data.survivesDown).map(own),
    ...(settings.isDown ? kafkaVolumes(plans) : []).map(
      (it) => `${JSON.stringify(it)}: !override {external: true}`,
    ),
  ];
  return `services: {${services.join(', ')}}\nvolumes: {${volumes.join(', ')}}\n`;
}

/** Returns Docker's name for the volume with a broker's records. */
export function ownVolumeName(project: ComposeProject, plan: ServicePlan): string {
  return `${project.name}_${ownVolumeOf(plan)}`;
}

/** Returns whether Kafka's records would survive `down --volumes`, in a bind mount or an external volume. */
export function survivesVolumes(
  { volumes }: ComposeProject,
  { replacement }: ServicePlan,
): boolean {
  if (!replacement?.data.survivesDown || replacement.data.lostAt !== undefined) return false;
  const { mounts, directories } = replacement.data;
  return [...mounts].some(
    ([target, it]) =>
      directories.some((directory) => isBelow(directory, target)) &&
      ('path' in it || ('volume' in it && volumes.get(it.volume)?.isExternal)),
  );
}

/** Returns the named volumes of brokers and their ZooKeepers, except those that only pass files from other services. */
function kafkaVolumes(plans: readonly ServicePlan[]): string[] {
  const volumesOf = ({ mounts }: ServicePlan): string[] =>
    [...mounts.values()].flatMap((it) => ('volume' in it && it.volume) || []);
  const servers = plans.filter(
    ({ component }) => component === 'broker' || component === 'zookeeper',
  );
  const ofOthers = plans.filter((it) => !servers.includes(it)).flatMap(volumesOf);
  const data = dataSources(plans);
  const volumes = servers.flatMap((server) =>
    volumesOf(server).filter(
      (it) => !server.replacement || data.includes(it) || !ofOthers.includes(it),
    ),
  );
  const unrecognized = plans.filter(
    (it) =>
      (it.component === null || it.component === 'set-up') &&
      it.replacement === undefined &&
      imageOf(it)?.vendor !== 'odradek',
  );
  return [...new Set([...volumes, ...unrecognized.flatMap(likelyDataVolumes)])];
}

function replacedFields(
  plan: ServicePlan,
  { data, variables, fields }: Replacement,
  view: DataAccess,
  { image, isPulled, platform, pullPolicy, shortWaits, generations }: OverrideSettings,
): object {
  const isBroker = plan.component === 'broker';
  const source = data.survivesDown ? { source: ownVolumeOf(plan) } : {};
  const isCovered = [...plan.mounts.keys(), ...plan.tmpfs, ...view.hidden.keys()].includes(
    IMAGE_VOLUME,
  );
  const generation = generations?.get(plan.name);
  return {
    image,
    platform,
    pull_policy: isPulled ? (pullPolicy ?? 'missing') : 'never',
    labels: { [REPLACES_LABEL]: plan.image, ...(generation && generationLabels(generation)) },
    environment: {
      ...variables,
      [REPLACES_VARIABLE]: plan.image,
      ...(isBroker && { [LOG_DIR_VARIABLE]: `${OWN_VOLUME}/data` }),
      ...(isBroker && shortWaits !== undefined && { [SHORT_WAITS_VARIABLE]: String(shortWaits) }),
      ...(generation?.id && { [GENERATION_VARIABLE]: generation.id }),
      ...(data.lostAt === 'start' && { [VOLATILE_VARIABLE]: 'true' }),
    },
    volumes: [
      ...mountsFor(plan, view),
      ...(isCovered ? [] : [{ type: 'tmpfs', target: IMAGE_VOLUME }]),
      ...(isBroker ? [{ type: 'volume', ...source, target: OWN_VOLUME }] : []),
    ],
    ...fields,
  };
}

/** Returns the host's path for each read-only mount that the generated file adds to a service. */
export function restoredMounts(plan: ServicePlan, view: DataAccess): Map<string, string> {
  const { read = '' } = restoredConfig(plan, view);
  const config = [...view.restored].flatMap(([target, path]): [string, string][] =>
    isBelow(read, target)
      ? [[`${MOUNTED_CONFIGS}/server.properties`, join(path, posix.relative(target, read))]]
      : [],
  );
  return new Map([...view.restored, ...config]);
}

function mountsFor(plan: ServicePlan, view: DataAccess): object[] {
  return [
    ...[...view.hidden.keys()].map((it) => ({
      type: 'tmpfs',
      target: plan.writtenTargets.get(it) ?? it,
    })),
    ...[...restoredMounts(plan, view)].map(([target, source]) => ({
      type: 'bind',
      source,
      target,
      read_only: true,
      // Otherwise Compose passes `SOURCE:TARGET`, which cannot hold a colon, and Docker creates a missing source at each start.
      bind: { create_host_path: false },
    })),
  ];
}

/** Compose expands `$`, and YAML allows fewer characters in a string than JSON. */
function escaped(json: string): string {
  const code = (it: string): string => it.charCodeAt(0).toString(16).padStart(4, '0');
  return json.replace(/[$\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g, (it) =>
    it === '$' ? '$$' : `\\u${code(it)}`,
  );
}

function ownVolumeOf({ name }: ServicePlan): string {
  return `odradek-${name}`;
}
