/** Derives the console's findings from a sample: the brokers' own explanations, and what the standard APIs show. */

import { ClusterView } from '../../broker/core/why/cluster-view.ts';
import type { Explanation } from '../../broker/core/why/explanation.ts';
import { currentFindings } from '../../broker/core/why/findings.ts';
import {
  durationText,
  formatList,
  formatName,
  formatPartition,
} from '../../broker/core/why/formatting.ts';
import { recordAt } from '../../broker/core/why/partition-reasons.ts';
import { unaskedBroker } from '../../broker/core/why/why-broker.ts';
import { NOT_ODRADEK } from '../../services/cluster-facts.ts';
import type { Finding, FindingReason, Health } from './overview-types.ts';
import type { Sample } from './sample.ts';
import type { Stall } from './stall-watch.ts';

/** Causes that a group's state already shows, or that block nothing. */
const HARMLESS: readonly FindingReason['cause'][] = [
  'noMembers',
  'rebalance',
  'noPartitionLeft',
  'auditRisk',
];
const REASONS_MAX = 10;

/** Returns the current problems: those of brokers first, and those that block nothing last. */
export function findingsOf(
  sample: Sample,
  explanations: readonly Explanation[],
  stalls: readonly Stall[],
): Finding[] {
  const explained: Finding[] = currentFindings(explanations);
  const blocked = new Set(explained.filter(isBlocking).map(keyOf));
  const derived = [
    ...stallFindings(sample, stalls),
    ...offlineFindings(sample),
    ...connectorFindings(sample),
  ].filter((it) => !blocked.has(keyOf(it)));
  const replaced = new Set(derived.map(keyOf));
  const rankOf = (it: Finding): number => (it.kind === 'broker' ? 0 : isBlocking(it) ? 1 : 2);
  return [...explained.filter((it) => !replaced.has(keyOf(it))), ...derived].sort(
    (a, b) => rankOf(a) - rankOf(b),
  );
}

export function stuckGroupsOf(findings: readonly Finding[]): Health['stuckGroups'] {
  return findings.flatMap(({ kind, name, reasons }) => {
    const reason = reasons.find(({ cause }) => !HARMLESS.includes(cause));
    return kind === 'group' && reason !== undefined
      ? [{ groupId: name, sentence: reason.sentence }]
      : [];
  });
}

/** Explains which brokers gave no diagnostics although they are up. The others are findings. */
export function diagnosticsGaps({ facts }: Sample): string[] {
  const refused = facts.missing.filter(({ state }) => state === 'refused');
  if (refused.length === 0) return [];
  const errors = new Set(refused.map(({ error }) => error));
  if (facts.nodes.length > 0 || errors.size > 1)
    return refused.map((it) => unaskedBroker(it).sentence);
  return errors.has(NOT_ODRADEK)
    ? ["this cluster's brokers are not Odradek, so they do not report what their clients are doing"]
    : [`the brokers could not be asked what their clients are doing: ${refused[0]!.error}`];
}

function keyOf({ kind, name }: Finding): string {
  return `${kind} ${name}`;
}

function isBlocking({ reasons }: Finding): boolean {
  return reasons.some(({ cause }) => !HARMLESS.includes(cause));
}

function finding(
  kind: Finding['kind'],
  name: string,
  reasons: readonly FindingReason[],
  about: readonly string[] = [],
): Finding[] {
  const [first] = reasons;
  if (first === undefined) return [];
  return [{ kind, name, sentence: first.sentence, reasons: reasons.slice(0, REASONS_MAX), about }];
}

function stallFindings({ facts }: Sample, stalls: readonly Stall[]): Finding[] {
  if (stalls.length === 0) return [];
  const view = new ClusterView(facts.nodes);
  const byGroup = new Map<string, Stall[]>();
  for (const stall of stalls) {
    if (!byGroup.has(stall.groupId)) byGroup.set(stall.groupId, []);
    byGroup.get(stall.groupId)!.push(stall);
  }
  return [...byGroup].flatMap(([groupId, ofGroup]) => {
    const reasons = ofGroup.map(({ topic, partition, offset, lastedMs }): FindingReason => {
      const sentence =
        `${formatName(groupId)} has lag on ${formatPartition(topic, partition)}, but its committed offset has ` +
        `stayed at ${offset} for at least ${durationText(lastedMs)}`;
      return { cause: 'lagNotMoving', sentence, ...recordAt(view, { topic, partition, offset }) };
    });
    return finding('group', groupId, reasons, [...new Set(ofGroup.map(({ topic }) => topic))]);
  });
}

function offlineFindings({ topics }: Sample): Finding[] {
  return topics.flatMap(({ name, partitions }) => {
    const offline = partitions.filter(({ leaderId }) => leaderId < 0);
    if (offline.length === 0) return [];
    const names = formatList(offline.map((it) => formatPartition(name!, it.partitionIndex)));
    const sentence = `${names} ${offline.length === 1 ? 'has' : 'have'} no leader`;
    return finding('topic', name!, [{ cause: 'noLeader', sentence }]);
  });
}

function connectorFindings({ connectors }: Sample): Finding[] {
  return connectors.flatMap((connector) => {
    const name = formatName(connector.name);
    const instances = [
      { who: name, ...connector },
      ...connector.tasks.map((it) => ({ who: `task ${it.id} of ${name}`, ...it })),
    ];
    const reasons = instances
      .filter(({ state }) => state === 'FAILED')
      .map(({ who, causes: [root] }): FindingReason => {
        const why = root === undefined ? '' : `: ${root.split('\n', 1)[0]}`;
        return { cause: 'connectorFailed', sentence: `${who} has failed${why}` };
      });
    return finding('connector', connector.name, reasons);
  });
}
