/** What `odradek compose` says before Compose starts containers: the table, and the lines that need the user's attention. */

import { imageOf } from '../../containers/compose/service-image.ts';
import type { Advice } from '../../containers/docker/advice.ts';
import { deletedTrees } from '../../containers/docker/deleting-script.ts';
import { type DataAccess, dataAccessOf, dataOwners } from '../../containers/docker/hidden-data.ts';
import { isBelow, sourceOf } from '../../containers/docker/kafka-data.ts';
import type { ServicePlan } from '../../containers/docker/project-plan.ts';
import { restoredConfig } from '../../containers/docker/restored-config.ts';
import { aliasAdvice, DECLARE_OWN_IMAGE } from '../../containers/image/image-aliases.ts';
import { tableText } from '../output.ts';

type Described = readonly [ServicePlan, DataAccess];

/** Without the table, only the services that reach real Kafka or its data get a line. */
export function planNotes(
  affected: readonly ServicePlan[],
  plans: readonly ServicePlan[],
  settings: { projectDirectory: string; hasTable: boolean; advice: Advice },
): string[] {
  const all = affected.map(
    (it): Described => [it, dataAccessOf(it, plans, settings.projectDirectory)],
  );
  return [
    ...(settings.hasTable ? table(all) : all.flatMap(realKafkaLines)),
    ...all.flatMap((it) => warnings(it, plans, settings.advice)),
  ];
}

function table(all: readonly Described[]): string[] {
  const rows = all.flatMap(([plan, view]) => {
    const { name, image, declaredImage, replacement, keptBecause } = plan;
    const runsAs = [
      ...(replacement ? [`Odradek: ${replacement.title}`] : []),
      ...(keptBecause ? [`unchanged, because ${keptBecause}`] : []),
      ...dataNotes([plan, view]),
    ];
    return runsAs.length === 0 ? [] : [[name, (declaredImage ?? image) || null, runsAs.join('; ')]];
  });
  if (rows.length === 0)
    return [
      `odradek: none of these services has an image that Odradek replaces. ${DECLARE_OWN_IMAGE}`,
    ];
  const [unknown] =
    all.find(
      ([it]) => it.component === 'broker' && it.image !== '' && (it.isBuilt || !imageOf(it)),
    ) ?? [];
  return [
    tableText(['SERVICE', 'IMAGE IN THE FILE', 'RUNS AS'], rows),
    ...(unknown
      ? [`odradek: ${unknown.name} keeps ${unknown.image}. ${aliasAdvice(unknown.image)}`]
      : []),
  ];
}

function dataNotes([plan, { hidden, restored, exposed }]: Described): string[] {
  const { directories = [], mayDelete } = plan.replacement?.data ?? {};
  const isServer = plan.replacement !== undefined && plan.role === 'server';
  // A volume above a broker's data directory may hold more than data, and cannot be listed.
  const mayHoldMore = (target: string): boolean =>
    !('path' in hidden.get(target)!) &&
    sourceOf(hidden.get(target)) !== '' &&
    directories.some((it) => it.startsWith(`${target}/`));
  const isMixed = (target: string): boolean =>
    [...restored.keys()].some((it) => isBelow(it, target));
  const mixed = [...hidden.keys()].filter(isMixed);
  const empty = [...hidden.keys()].filter((it) => !isMixed(it) && (!isServer || mayHoldMore(it)));
  const deletes =
    !isServer &&
    hidden.size > 0 &&
    deletedTrees(plan).some((tree) =>
      [...hidden.keys()].some((it) => isBelow(it, tree) || isBelow(tree, it)),
    );
  return [
    empty.length > 0 && `with an empty ${empty.join(' and ')}, in place of Kafka's data`,
    mixed.length > 0 &&
      `with ${mixed.join(' and ')} read-only, without Kafka's data, and discarding new files there`,
    deletes && "its script does not delete Odradek's records",
    mayDelete !== undefined && `keeps its records even if its script deletes ${mayDelete}`,
    exposed.length > 0 && `still mounts Kafka's data at ${exposed.join(' and ')}`,
  ].filter((it) => it !== false);
}

function realKafkaLines([{ name, component, keptBecause }, { exposed }]: Described): string[] {
  if (component === 'broker' && keptBecause !== undefined)
    return [`odradek: ${name} runs real Kafka, because ${keptBecause}`];
  return exposed.length > 0
    ? [`odradek: ${name} still mounts Kafka's data at ${exposed.join(' and ')}`]
    : [];
}

function warnings(
  [plan, view]: Described,
  plans: readonly ServicePlan[],
  advice: Advice,
): string[] {
  const { unread } = restoredConfig(plan, view);
  const problems = [
    view.withheld.length > 0 && `does not get ${view.withheld.join(', ')}`,
    view.unchangeable.length > 0 && `cannot change the read-only ${view.unchangeable.join(', ')}`,
    unread !== undefined && `does not read ${unread}`,
  ].filter(Boolean);
  if (problems.length === 0) return [];
  const owners = dataOwners(plan, plans).map(({ name }) => name);
  return [
    `odradek: warning: ${plan.name} ${problems.join(', and ')}, in a mount with Kafka's data. To run real Kafka instead:\n` +
      `    ${advice.withOption('--keep', owners)}`,
  ];
}
