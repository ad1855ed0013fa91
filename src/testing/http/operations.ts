/** Describes each route of the testing API, for the OpenAPI document, the validation and the hints of a 404 response. */

import {
  arrayOf,
  FLAG,
  type Properties,
  ref,
  type Schema,
  TEXT,
  WHOLE_NUMBER,
} from '../../http/open-api.ts';
import type { TestingRoute } from '../api/routes.ts';
import { REQUEST_FIELDS } from '../faults/fault-fields.ts';
import { SEED_TIMEOUT_MS, WAIT_TIMEOUT_MS } from '../wait.ts';
import { described, propertiesOf, VIEW } from './api-schemas.ts';
import { withRule } from './body-rules.ts';
import { WAIT_MS_MAX } from './waits.ts';

export type Operation = {
  /** The OpenAPI `operationId`. */
  readonly id: string;
  readonly summary: string;
  readonly query?: Properties;
  readonly body?: Schema;
  readonly isBodyOptional?: true;
  /** The route returns 404 for an unknown name. One with a numeric id in its path always can. */
  readonly mayBeMissing?: true;
  /** The JSON body of a successful response, or `bytes` for a download. Default: no body, with status 204. */
  readonly returns?: Schema | 'bytes';
  /** The status of a successful response with a body. Default: 200. */
  readonly status?: 201;
};

/** Operations by method and fastify path, such as `GET /testing/faults/:id`. */
type Operations = { readonly [Name in TestingRoute]: Operation };

function timeout(defaultMs: number = WAIT_TIMEOUT_MS): Properties {
  return { timeoutMs: { ...WHOLE_NUMBER, default: defaultMs, maximum: WAIT_MS_MAX } };
}

const USES_SCHEMA = described(
  FLAG,
  'Use the built-in schema registry. Default: true if the topic was created with a schema.',
);

const FAULTS = {
  'GET /testing/faults': { id: 'listFaults', summary: 'List faults', returns: ref('FaultList') },
  'POST /testing/faults': {
    id: 'addFault',
    summary: 'Add a fault',
    body: ref('Fault'),
    returns: ref('Fault'),
    status: 201,
  },
  'DELETE /testing/faults': { id: 'clearFaults', summary: 'Remove all faults' },
  'GET /testing/faults/:id': {
    id: 'getFault',
    summary: 'Get a fault. With hits, wait until it has hit that many requests.',
    query: { hits: WHOLE_NUMBER, ...timeout() },
    returns: ref('Fault'),
  },
  'DELETE /testing/faults/:id': { id: 'removeFault', summary: 'Remove a fault' },
  'POST /testing/chaos': {
    id: 'startChaos',
    summary: 'Inject the faults of a seed into all further traffic, as odradek run --chaos does',
    body: ref('Chaos'),
  },
  'GET /testing/chaos': {
    id: 'listChaosFaults',
    summary: 'List the faults that chaos has injected',
    returns: ref('ChaosFaultList'),
  },
  'POST /testing/chaos/traffic': {
    id: 'watchTraffic',
    summary: 'Begin to note which clients write, read and commit, as odradek run --check does',
    body: ref('UsualTraffic'),
  },
  'GET /testing/chaos/traffic': {
    id: 'getTraffic',
    summary: 'Get which clients have written, read and committed',
    returns: ref('Traffic'),
  },
  'GET /testing/chaos/worker': {
    id: 'getChaosWorker',
    summary: 'Get whether the worker of odradek run --worker is due to be killed',
    returns: ref('ChaosWorker'),
  },
  'POST /testing/chaos/worker': {
    id: 'noteWorkerExit',
    summary: 'Report that the worker has exited, which evicts the members without a connection',
    returns: ref('WorkerExit'),
  },
  'GET /testing/requests': {
    id: 'listRequests',
    summary: 'List recent client requests, oldest first',
    query: propertiesOf(REQUEST_FIELDS),
    returns: ref('SentRequestList'),
  },
  'DELETE /testing/requests': { id: 'clearRequests', summary: 'Clear the request log' },
  'GET /testing/audit': {
    id: 'getAudit',
    summary: 'Get the records that clients have lost, or risk losing',
    query: {
      accept: described(TEXT, 'Known findings, as KIND or KIND:TOPIC, separated by commas'),
    },
    returns: ref('AuditReport'),
  },
  'DELETE /testing/audit': { id: 'clearAudit', summary: 'Start a new audit' },
  'GET /testing/report': {
    id: 'getReport',
    summary: 'Get the text for a failed test: recent client requests, and pending ones',
    query: { name: TEXT, newCausesOnly: FLAG },
    returns: ref('Report'),
  },
  'POST /testing/causes': {
    id: 'explainWait',
    summary: 'Get the possible causes for the error of a wait that has timed out',
    body: ref('FailedWait'),
    isBodyOptional: true,
    returns: ref('Causes'),
  },
  'GET /testing/changes': {
    id: 'awaitChange',
    summary: "Get the version of a topic's or a group's state, once it differs from since",
    query: { topic: TEXT, group: TEXT, since: TEXT, ...timeout(0) },
    returns: ref('StateVersion'),
  },
  'GET /testing/positions': {
    id: 'getPositions',
    summary: 'Get the partitions in which the members of a group have no position yet',
    query: { group: TEXT },
    returns: ref('GroupPositions'),
  },
  'POST /testing/positions': {
    id: 'watchPositions',
    summary:
      'Warn if a member of a group that has not fetched yet starts after the current end offsets',
    query: { group: TEXT },
  },
} satisfies Partial<Operations>;

const DATA_OPERATIONS = {
  'POST /testing/topics': {
    id: 'createTopic',
    summary: 'Create a topic, optionally with schemas and records',
    query: timeout(SEED_TIMEOUT_MS),
    body: ref('NewTopic'),
    returns: ref('Topic'),
    status: 201,
  },
  'GET /testing/records/:topic': {
    id: 'readRecords',
    summary: 'Read the records of a topic. With count, wait for that many.',
    query: {
      count: WHOLE_NUMBER,
      partition: WHOLE_NUMBER,
      schema: USES_SCHEMA,
      rawValues: described(
        FLAG,
        'Use schemas only for keys, because the caller decodes the values',
      ),
      view: described({ type: 'string', enum: ['natural', 'branches'] }, VIEW),
      ...timeout(),
    },
    returns: ref('RecordList'),
  },
  'POST /testing/records/:topic': {
    id: 'produceRecords',
    summary: 'Produce one record or an array of records',
    query: { schema: USES_SCHEMA, ...timeout() },
    // The test helpers validate each record.
    body: withRule(
      { oneOf: [ref('NewRecord'), arrayOf(ref('NewRecord'))] },
      { accepts: (body) => typeof body === 'object' && body !== null },
    ),
    returns: ref('RecordCount'),
    status: 201,
  },
  'GET /testing/groups/:group': {
    id: 'getGroup',
    summary: 'Get the offsets of a group. With ready, members or caughtUp, wait for that first.',
    query: {
      ready: described(FLAG, 'Wait until the group is stable, has members, and has its positions'),
      members: described(WHOLE_NUMBER, 'Like ready, for exactly this many members'),
      positions: described(
        FLAG,
        'With true, also wait for members that do not poll. With false, do not wait for positions.',
      ),
      caughtUp: described(FLAG, 'Wait until the group has committed every end offset'),
      ...timeout(),
    },
    returns: ref('Group'),
  },
  'POST /testing/groups/:group/reset': {
    id: 'resetGroup',
    summary: 'Wait until all members have left a group, and reset its offsets',
    query: timeout(),
    body: ref('GroupReset'),
    isBodyOptional: true,
  },
} satisfies Partial<Operations>;

/** The routes that act as a Kafka client. `data-app.ts` serves them in a worker thread. */
export const DATA_ROUTES: readonly string[] = Object.keys(DATA_OPERATIONS);

const TIME_AND_SNAPSHOTS = {
  'GET /testing/time': { id: 'getTime', summary: 'Get the virtual time', returns: ref('Time') },
  'POST /testing/time': {
    id: 'changeTime',
    summary: 'Advance, set, freeze or resume the virtual time',
    body: ref('TimeChange'),
    returns: ref('Time'),
  },
  'GET /testing/snapshots': {
    id: 'listSnapshots',
    summary: 'List snapshots',
    returns: ref('SnapshotList'),
  },
  'POST /testing/snapshots': {
    id: 'takeSnapshot',
    summary: 'Take a snapshot',
    returns: ref('SnapshotId'),
    status: 201,
  },
  'GET /testing/snapshots/:id': {
    id: 'getSnapshot',
    summary: 'List the files of a snapshot, which form a directory for odradek start --from',
    returns: ref('SnapshotContents'),
  },
  'POST /testing/snapshots/:id': { id: 'restoreSnapshot', summary: 'Restore a snapshot' },
  'DELETE /testing/snapshots/:id': { id: 'deleteSnapshot', summary: 'Delete a snapshot' },
  'GET /testing/snapshots/:id/files': {
    id: 'downloadSnapshotFile',
    summary: 'Download one file of a snapshot',
    query: { path: TEXT },
    returns: 'bytes',
  },
  'POST /testing/power-cut': {
    id: 'cutPower',
    summary: 'Simulate a power loss of a single broker: discard unflushed data and restart',
  },
} satisfies Partial<Operations>;

const CLUSTER = {
  'GET /testing/brokers': {
    id: 'listBrokers',
    summary: 'List brokers',
    returns: ref('BrokerList'),
  },
  'POST /testing/brokers/:nodeId/kill': {
    id: 'killBroker',
    summary: 'Stop a broker of a cluster immediately, like SIGKILL',
  },
  'POST /testing/brokers/:nodeId/stop': {
    id: 'stopBroker',
    summary: 'Perform a controlled shutdown of a broker of a cluster',
    query: timeout(WAIT_MS_MAX),
  },
  'POST /testing/brokers/:nodeId/restart': {
    id: 'restartBroker',
    summary: 'Start a broker of a cluster again. With a controller majority, wait until it serves.',
    query: timeout(WAIT_MS_MAX),
  },
  'POST /testing/partition': {
    id: 'partitionNetwork',
    summary: 'Partition the network between the brokers of a cluster',
    body: ref('NetworkPartition'),
  },
  'POST /testing/heal': { id: 'healNetwork', summary: 'End the network partition' },
  'POST /testing/move-leader': {
    id: 'moveLeader',
    summary: 'Make a broker of a cluster the leader of a partition',
    query: timeout(),
    body: ref('LeaderMove'),
  },
} satisfies Partial<Operations>;

const CONNECT = {
  'GET /testing/connectors/:name': {
    id: 'getConnector',
    summary: "Get a connector's status. With ready, wait until it and all its tasks are RUNNING.",
    query: { ready: FLAG, ...timeout() },
    returns: ref('ConnectorStatus'),
    mayBeMissing: true,
  },
} satisfies Partial<Operations>;

export const OPERATIONS: Operations = {
  ...FAULTS,
  ...DATA_OPERATIONS,
  ...TIME_AND_SNAPSHOTS,
  ...CLUSTER,
  ...CONNECT,
};
