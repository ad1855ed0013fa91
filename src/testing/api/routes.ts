/**
 * The route table of the testing API, with the types of each request and response. `http/operations.ts` must describe
 * exactly these routes. Its schemas are a separate module, so that `odradek/hosted` does not load them.
 */
import type { Explanation } from '../../broker/inspect/why.ts';
import type { ClusterBroker } from '../../start/library/cluster-options.ts';
import type { KillState } from '../chaos/application/kill-worker.ts';
import type { ConnectorStatus } from '../connect/connect-types.ts';
import type { PendingRequest } from '../faults/failure-report.ts';
import type { ListedFault } from '../faults/faults.ts';
import type { FaultOptions, ReportOptions, RequestFilter, SentRequest } from '../faults/types.ts';
import type { GroupPositions } from '../groups/group-inspector.ts';
import type { GroupMember, GroupOffset, ReadyOptions } from '../groups/group-types.ts';
import type { SnapshotManifest } from '../snapshots/snapshot-manifest.ts';
import type { Duration } from '../time/time-types.ts';
import type { ReadOptions, TestRecord } from '../topics/record-types.ts';
import type { TestTopic } from '../topics/topic-types.ts';
import type { ChaosKind } from '../verdict/faults/chaos-kinds.ts';
import type { Target } from '../verdict/faults/fault.ts';
import type { FaultForm } from '../verdict/faults/fault-form.ts';
import type { ChaosFault } from '../verdict/faults/fault-text.ts';
import type { AuditReport } from '../verdict/findings/report-types.ts';
import type { Traffic, UsualWriter } from '../verdict/model/traffic.ts';
import type { CauseQuery, ChangeQuery, WaitOptions } from '../wait.ts';

/** A route that returns a JSON object. */
type Json<Result, Query = never, Body = never> = {
  /** A field of every response. A response without it comes from another kind of server. */
  readonly field: keyof Result;
  /** The response contains users' numbers, whose digits must not change. */
  readonly isExact?: true;
  /** Never set: it only carries the types. */
  readonly types?: { result: Result; query: Query; body: Body };
};

type List<Item, Query = never> = Json<{ readonly items: Item[] }, Query>;

/** A route that returns no JSON. */
type Action<Query = never, Body = never> = {
  readonly types?: { result: undefined; query: Query; body: Body };
};

/** The fields are optional, and JSON or the query omits those that are undefined. */
type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

export type JsonRecord = TestRecord & Record<'keyBase64' | 'valueBase64', string | null>;
export type ListedBroker = Pick<ClusterBroker, 'nodeId' | 'bootstrapServers' | 'isRunning'>;

type ChaosBody = { seed: number } & Optional<{
  kind: ChaosKind | null;
  faults: readonly string[];
  outputs: readonly string[];
  targets: readonly Target[];
  form: FaultForm;
}>;
type NewTopic = Omit<TestTopic, 'records'> & {
  name: string;
  records?: readonly object[] | undefined;
};
type RecordList = { items: JsonRecord[]; warning?: string };
type Group = { offsets: GroupOffset[]; members?: GroupMember[] };
type GroupQuery = ReadyOptions & { ready: boolean; caughtUp: boolean };
type GroupReset = Optional<{ to: 'earliest' | 'latest' | number; topics: readonly string[] }>;
type TimeChange = Optional<{
  advance: Duration;
  expireSessions: boolean;
  set: Date | string | number;
  frozen: boolean;
}>;
type LeaderMove = { topic: string; partition: number; nodeId: number };

export const ROUTES = {
  'GET /testing/faults': { field: 'items' } as List<ListedFault>,
  'POST /testing/faults': { field: 'id' } as Json<ListedFault, never, FaultOptions>,
  'DELETE /testing/faults': {} as Action,
  'GET /testing/faults/:id': { field: 'id' } as Json<ListedFault, WaitOptions & { hits: number }>,
  'DELETE /testing/faults/:id': {} as Action,
  'GET /testing/requests': { field: 'items' } as List<SentRequest, RequestFilter>,
  'DELETE /testing/requests': {} as Action,
  'GET /testing/report': { field: 'report' } as Json<
    { report: string; hints: readonly string[] },
    ReportOptions & { name: string }
  >,
  'POST /testing/causes': { field: 'hints' } as Json<
    { hints: readonly string[] },
    never,
    CauseQuery & { name?: string }
  >,

  'GET /testing/audit': { field: 'losses' } as Json<AuditReport, { accept: string }>,
  'DELETE /testing/audit': {} as Action,
  'POST /testing/chaos': {} as Action<never, ChaosBody>,
  'GET /testing/chaos': { field: 'items' } as List<ChaosFault>,
  'POST /testing/chaos/traffic': {} as Action<never, { usual: readonly UsualWriter[] }>,
  'GET /testing/chaos/traffic': { field: 'writers' } as Json<Traffic>,
  'GET /testing/chaos/worker': { field: 'kill' } as Json<{ kill: KillState }>,
  'POST /testing/chaos/worker': { field: 'transactionalIds' } as Json<{
    transactionalIds: string[];
  }>,

  'POST /testing/topics': { field: 'name' } as Json<{ name: string }, WaitOptions, NewTopic>,
  'GET /testing/records/:topic': { field: 'items', isExact: true } as Json<
    RecordList,
    Omit<ReadOptions, 'decode'> & { rawValues: boolean }
  >,
  'POST /testing/records/:topic': { field: 'count' } as Json<
    { count: number },
    WaitOptions & { schema: boolean },
    readonly object[]
  >,
  'GET /testing/groups/:group': { field: 'offsets', isExact: true } as Json<Group, GroupQuery>,
  'POST /testing/groups/:group/reset': {} as Action<WaitOptions, GroupReset>,
  'GET /testing/changes': { field: 'version' } as Json<{ version: string }, ChangeQuery>,
  'GET /testing/positions': { field: 'members' } as Json<GroupPositions, { group: string }>,
  'POST /testing/positions': {} as Action<{ group: string }>,
  'GET /testing/connectors/:name': { field: 'tasks' } as Json<
    ConnectorStatus,
    WaitOptions & { ready: boolean }
  >,

  'GET /testing/time': { field: 'now' } as Json<{ now: string }>,
  'POST /testing/time': { field: 'now' } as Json<{ now: string }, never, TimeChange>,
  'GET /testing/snapshots': { field: 'items' } as List<{ id: number; timestamp: number }>,
  'POST /testing/snapshots': { field: 'id' } as Json<{ id: number }>,
  'GET /testing/snapshots/:id': { field: 'files' } as Json<SnapshotManifest>,
  'POST /testing/snapshots/:id': {} as Action,
  'DELETE /testing/snapshots/:id': {} as Action,
  'GET /testing/snapshots/:id/files': {} as Action<{ path: string }>,
  'POST /testing/power-cut': {} as Action,

  'GET /testing/brokers': { field: 'items' } as List<ListedBroker>,
  'POST /testing/brokers/:nodeId/kill': {} as Action,
  'POST /testing/brokers/:nodeId/stop': {} as Action<WaitOptions>,
  'POST /testing/brokers/:nodeId/restart': {} as Action<WaitOptions>,
  'POST /testing/partition': {} as Action<never, { sides: readonly (readonly number[])[] }>,
  'POST /testing/heal': {} as Action,
  'POST /testing/move-leader': {} as Action<WaitOptions, LeaderMove>,

  // The test helpers also use these routes of every admin server.
  'GET /inspect/why': { field: 'explanations' } as Json<
    { explanations: Explanation[] },
    { name: string }
  >,
  'GET /inspect/tickets': { field: 'tickets' } as Json<
    { tickets: PendingRequest[] },
    { limit: number }
  >,
};

/** A method and a fastify path. */
export type Route = keyof typeof ROUTES;
export type TestingRoute = Extract<Route, `${string} /testing/${string}`>;

type TypesOf<Name extends Route> = NonNullable<(typeof ROUTES)[Name]['types']>;
export type ResultOf<Name extends Route> = TypesOf<Name>['result'];
export type QueryOf<Name extends Route> = Optional<TypesOf<Name>['query']>;
export type BodyOf<Name extends Route> = TypesOf<Name>['body'];
