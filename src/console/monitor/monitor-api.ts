/** The handlers for the cluster's health, its overview and its findings. */
import { sum } from '../../base/collections/sums.ts';
import { withoutRepeats } from '../../broker/core/why/findings.ts';
import { explanationsAbout } from '../../broker/core/why/subjects.ts';
import type { Request } from '../../http/fastify.ts';
import { BadRequestError, stringParam } from '../../http/query.ts';
import { nowMs } from '../../platform/real-time.ts';
import { nameOf } from '../request-fields.ts';
import { isInternal, partitionHealthOf } from '../topics.ts';
import type { UserClient } from '../user-client.ts';
import type { MonitorState, Snapshot } from './cluster-monitor.ts';
import { diagnosticsGaps, stuckGroupsOf } from './findings.ts';
import type {
  Finding,
  FindingList,
  Health,
  InFlightView,
  Overview,
  PastLag,
} from './overview-types.ts';
import { brokersOf, groupLagsOf, problemsOf } from './summary.ts';

const FINDINGS_MAX = 100;
/** The number of findings, topics and groups on the overview. */
const TOP_COUNT = 5;

export async function readHealth({ monitor }: UserClient): Promise<Health> {
  const { snapshot, error } = await monitor.read();
  if (snapshot === null)
    return { ageMs: null, error, problems: [], findingCount: 0, stuckGroups: [] };
  const { sample, findings } = snapshot;
  return {
    ageMs: Math.round(nowMs() - sample.atMs),
    error,
    problems: problemsOf(sample),
    findingCount: findings.length,
    stuckGroups: stuckGroupsOf(findings),
  };
}

export async function readOverview({ monitor }: UserClient): Promise<Overview> {
  const state = await monitor.read();
  const snapshot = snapshotOf(state);
  const { controller, topics, groups } = snapshot.sample;
  return {
    controllerId: typeof controller === 'number' ? controller : null,
    brokers: brokersOf(snapshot.sample),
    topicCount: topics.filter((it) => !isInternal(it)).length,
    internalTopicCount: topics.filter(isInternal).length,
    partitionCount: sum(topics.map(({ partitions }) => partitions.length)),
    ...partitionHealthOf(topics),
    groupCount: groups?.length ?? null,
    history: state.history,
    busiestTopics: state.activity
      .toSorted((a, b) => b.rate - a.rate || (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0))
      .slice(0, TOP_COUNT),
    laggingGroups: groupLagsOf(snapshot.sample)
      .sort((a, b) => (b.lag ?? 0) - (a.lag ?? 0))
      .slice(0, TOP_COUNT),
    ...listOf(snapshot, snapshot.findings, TOP_COUNT),
  };
}

/** Lists the current findings or, with `name`, everything that is known about a group, client, topic or transaction. */
export async function listFindings(
  { monitor }: UserClient,
  { query }: Request,
): Promise<FindingList> {
  const name = stringParam('name', query['name']);
  const snapshot = snapshotOf(await monitor.read());
  const { findings, explanations } = snapshot;
  if (name === undefined) return listOf(snapshot, findings, FINDINGS_MAX);
  const derived = findings.filter(({ reasons, kind, name: own, about }) => {
    const isOwn =
      kind === 'connector' ||
      reasons[0]!.cause === 'lagNotMoving' ||
      snapshot.sample.facts.nodes.length === 0;
    return isOwn && (own === name || about.includes(name));
  });
  const explained = withoutRepeats(explanationsAbout(explanations, name)).filter(
    (it) => !derived.some(({ kind, name: own }) => kind === it.kind && own === it.name),
  );
  return listOf(snapshot, [...derived, ...explained], FINDINGS_MAX);
}

/** Lists the records that the members of a share group hold. */
export async function listInFlight(
  { monitor }: UserClient,
  request: Request,
): Promise<InFlightView> {
  const name = nameOf(request);
  const { sample } = snapshotOf(await monitor.read());
  const held = sample.facts.nodes
    .flatMap(({ deliveries }) => deliveries.filter(({ groupId }) => groupId === name))
    .flatMap(({ topic, partition, members }) => members.map((it) => ({ topic, partition, ...it })));
  return { held, gaps: diagnosticsGaps(sample) };
}

/** Lists a group's lag at the points of the overview's history, oldest first. */
export async function listLags({ monitor }: UserClient, request: Request): Promise<PastLag[]> {
  const name = nameOf(request);
  return (await monitor.read()).lags.flatMap(({ atMs, byGroup }) => {
    const lag = byGroup.get(name);
    return lag === undefined ? [] : [{ ageMs: Math.round(nowMs() - atMs), lag }];
  });
}

function snapshotOf({ snapshot, error }: MonitorState): Snapshot {
  if (snapshot === null) throw new BadRequestError(error ?? 'the cluster has not responded yet');
  return snapshot;
}

function listOf({ sample }: Snapshot, all: readonly Finding[], limit: number): FindingList {
  // The page does not use `about`, which can name thousands of topics.
  const findings = all.slice(0, limit).map((it) => ({ ...it, about: [] }));
  return { findings, count: all.length, gaps: [...diagnosticsGaps(sample), ...sample.gaps] };
}
