/** Decides what each service sees of the mounts with real Kafka's data. */

import { existsSync } from 'node:fs';
import { isAbsolute, posix, relative, sep } from 'node:path';
import { isWithin } from '../../platform/files/path-containment.ts';
import type { ComposeMount } from '../compose/file/service.ts';
import { repositoryOf, TOOLBOX_IMAGE } from '../compose/roles.ts';
import { scriptCommands } from '../compose/script-commands.ts';
import { IMAGE_VOLUME, isBelow, sourceOf, ZOOKEEPER_DATA } from './kafka-data.ts';
import { isOtherFile } from './other-entries.ts';
import type { ServicePlan } from './project-plan.ts';
import { type RestoredEntries, restoreEntries } from './restored-entries.ts';

type Mounts = ReadonlyMap<string, ComposeMount>;

export type DataAccess = RestoredEntries & {
  /** The mounts that an empty `tmpfs` replaces, by their target. */
  readonly hidden: Mounts;
  /** The targets at which the service still reaches the data. */
  readonly exposed: readonly string[];
};

/** Odradek's containers get none of the data. Neither does a helper such as a `chown`, which serves only the real broker. */
export function dataAccessOf(
  plan: ServicePlan,
  plans: readonly ServicePlan[],
  projectDirectory: string,
): DataAccess {
  const isHelper =
    plan.role === 'set-up' ||
    (plan.component !== 'broker' && TOOLBOX_IMAGE.test(repositoryOf(plan)));
  const reached = dataMounts(plan, plans);
  if (plan.replacement === undefined && !isHelper)
    return { hidden: new Map(), exposed: [...reached.keys()], ...restore(plan, new Map(), plans) };
  // A broker that mounts the whole project shares it with services that only need their scripts.
  const isProject = (source: string): boolean =>
    isAbsolute(source) && isWithin(source, projectDirectory);
  const all = [...(plan.replacement?.data.mounts ?? []), ...dataMounts(plan, plans, isProject)];
  const hidden = new Map(all.filter(([, it]) => !('path' in it && isOtherFile(it.path))));
  const isHidden = (target: string): boolean =>
    [...hidden.keys()].some((it) => isBelow(it, target));
  const exposed = [...reached.keys()].filter((it) => !isHidden(it));
  // ZooKeeper's stand-in reads no file.
  return {
    hidden,
    exposed,
    ...restore(plan, plan.component === 'zookeeper' ? new Map() : hidden, plans),
  };
}

/** Returns the replaced servers whose data a service mounts. */
export function dataOwners(plan: ServicePlan, plans: readonly ServicePlan[]): ServicePlan[] {
  return plans.filter((it) => it.replacement && dataMounts(plan, [it]).size > 0);
}

/** Returns the named volumes and the host's paths that the replaced servers mount for their data. */
export function dataSources(plans: readonly ServicePlan[]): string[] {
  const mounts = plans.flatMap(({ replacement, component }) =>
    [...(replacement?.data.mounts ?? [])].filter(
      ([target]) => component === 'broker' || ZOOKEEPER_DATA.test(target),
    ),
  );
  return mounts.map(([, it]) => sourceOf(it)).filter((it) => it !== '');
}

function dataDirectories(plans: readonly ServicePlan[]): string[] {
  return plans.flatMap(({ replacement }) => replacement?.data.hostDirectories ?? []);
}

/** Returns where a service finds the data of `owners`: in the same mount, or in a bind mount inside or above it. */
function dataMounts(
  { mounts, tmpfs }: ServicePlan,
  owners: readonly ServicePlan[],
  isLeftOut: (source: string) => boolean = () => false,
): Mounts {
  const sources = dataSources(owners).filter((it) => !isLeftOut(it));
  const directories = dataDirectories(owners).filter((it) => !isLeftOut(it));
  const found = [...mounts].flatMap(([target, mount]): [string, ComposeMount][] => {
    if ('path' in mount && isOtherFile(mount.path)) return [];
    if (sources.includes(sourceOf(mount))) return [[target, mount]];
    if (!('path' in mount)) return [];
    if (directories.some((it) => isWithin(it, mount.path))) return [[target, mount]];
    // Docker would create a missing mount point on the host.
    return directories
      .filter((it) => isWithin(mount.path, it) && existsSync(it))
      .map((path): [string, ComposeMount] => [
        posix.join(target, ...relative(mount.path, path).split(sep)),
        { path },
      ])
      .filter(([it]) => !mounts.has(it) && !tmpfs.includes(it));
  });
  return new Map(found);
}

function restore(
  plan: ServicePlan,
  hidden: Mounts,
  plans: readonly ServicePlan[],
): RestoredEntries {
  const own = plan.replacement === undefined ? [] : [IMAGE_VOLUME];
  const covered = [...plan.mounts.keys(), ...plan.tmpfs, ...hidden.keys(), ...own];
  const binds = [...hidden].flatMap(([target, it]) =>
    'path' in it ? { target, source: it.path } : [],
  );
  const entries = restoreEntries(plan, binds, dataDirectories(plans), covered);
  const inVolumes = [...hidden].flatMap(([target, it]) =>
    'path' in it ? [] : namedInVolume(plan, target, sourceOf(it), plans),
  );
  return { ...entries, withheld: [...entries.withheld, ...inVolumes] };
}

/** A volume cannot be listed, so this returns the paths beside its data that the service's variables and scripts name. */
function namedInVolume(
  plan: ServicePlan,
  target: string,
  volume: string,
  plans: readonly ServicePlan[],
): string[] {
  const directories = plans.flatMap(({ replacement }) =>
    [...(replacement?.data.mounts ?? [])].flatMap(([own, mount]) =>
      (sourceOf(mount) === volume ? replacement!.data.directories : [])
        .filter((it) => isBelow(it, own))
        .map((it) => posix.join(target, posix.relative(own, it))),
    ),
  );
  const texts = scriptCommands(plan)
    .filter((it) => !/^(?:ch(?:own|mod|grp)|mkdir|rm)$/.test(posix.basename(it.words[0] ?? '')))
    .flatMap(({ prefix, words, redirects, input, isFollowed }) => [
      ...prefix,
      ...words,
      isFollowed ? '' : input,
      ...redirects.map(({ target }) => target),
    ]);
  const paths = [...texts, ...plan.environment.values()]
    .join(' ')
    .match(/(?<![\w./])\/[\w./-]*\w/g);
  const isData = (path: string): boolean =>
    directories.some((it) => isBelow(it, path) || isBelow(path, it)) &&
    !/\.(?:sh|json|jsonl|csv|txt|jks|pem)$/.test(path);
  const isInOtherMount = (path: string): boolean =>
    [...plan.mounts.keys()].some((it) => it.length > target.length && isBelow(path, it));
  const named = [...new Set(paths)].filter((it) => it.startsWith(`${target}/`));
  return volume === '' ? [] : named.filter((it) => !isData(it) && !isInOtherMount(it));
}
