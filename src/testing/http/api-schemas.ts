/** The JSON schemas of the request and response bodies of the testing API. */

import {
  arrayOf,
  FLAG,
  type Properties,
  ref,
  type Schema,
  TEXT,
  WHOLE_NUMBER,
} from '../../http/open-api.ts';
import { FAULT_FIELDS, type FieldRule, type FieldRules } from '../faults/fault-fields.ts';
import { FAULT_KINDS } from '../verdict/faults/chaos-kinds.ts';
import { INSERTED_VALUES, TIMINGS } from '../verdict/faults/fault.ts';
import { CHAOS_ACTIONS, MOMENTS, SEED_MAX } from '../verdict/faults/schedule.ts';
import { AUDIT_KINDS } from '../verdict/findings/acceptance.ts';
import { STEP_TYPES } from '../verdict/model/timeline.ts';
import { checkedOnUse, withRule } from './body-rules.ts';

const INT64: Schema = { type: 'integer', format: 'int64' };
const NULLABLE_TEXT: Schema = { type: ['string', 'null'] };
const BASE64: Schema = { ...NULLABLE_TEXT, contentEncoding: 'base64' };
const TIMESTAMP: Schema = { ...INT64, description: 'Milliseconds since the Unix epoch' };
const TARGETS: Schema = arrayOf(objectOf({ name: TEXT, position: WHOLE_NUMBER }));
const HEADER_VALUE: Schema = { oneOf: [NULLABLE_TEXT, ref('Bytes')] };
const HEADERS: Schema = {
  ...mapOf({ oneOf: [HEADER_VALUE, arrayOf(HEADER_VALUE)] }),
  description: 'An array stands for a header that occurs more than once',
};

export const VIEW =
  'How a nullable Avro field is read: natural returns the plain value, and branches an object that names its type.';

export function described(schema: Schema, description: string): Schema {
  return { ...schema, description };
}

export function propertiesOf(rules: FieldRules): Properties {
  return Object.fromEntries(Object.entries(rules).map(([name, rule]) => [name, schemaOf(rule)]));
}

function schemaOf({ kind, meaning: description }: FieldRule): Schema {
  if (typeof kind === 'object') return { type: 'string', enum: kind, description };
  if (kind === 'flag') return described(FLAG, description);
  if (kind === 'text') return { type: 'string', description };
  return { type: kind === 'number' ? 'number' : 'integer', minimum: 0, description };
}

function objectOf(required: Properties, optional: Properties = {}): Schema {
  const properties = { ...required, ...optional };
  return { type: 'object', required: Object.keys(required), properties };
}

function mapOf(values: Schema): Schema {
  return { type: 'object', additionalProperties: values };
}

function listOf(name: string): Schema {
  return objectOf({ items: arrayOf(ref(name)) });
}

const COUNTER: Schema = { ...WHOLE_NUMBER, readOnly: true };

const FAULT_SCHEMAS: Properties = {
  Fault: checkedOnUse(objectOf({}, { id: COUNTER, hits: COUNTER, ...propertiesOf(FAULT_FIELDS) })),
  FaultList: listOf('Fault'),
  Chaos: objectOf(
    {
      seed: withRule(
        { ...WHOLE_NUMBER, maximum: SEED_MAX },
        { message: `seed must be a whole number from 0 to ${SEED_MAX}` },
      ),
    },
    {
      faults: described(
        withRule(arrayOf(checkedOnUse(TEXT)), { message: 'faults must be an array of fault ids' }),
        'The ids of the only faults to inject',
      ),
      kind: withRule(
        { type: 'string', enum: FAULT_KINDS },
        { accepts: (kind) => [null, ...FAULT_KINDS].some((it) => it === kind) },
      ),
      outputs: described(
        withRule(arrayOf(TEXT), { message: 'outputs must be an array of topic names' }),
        'For killWorker: the topics that the worker writes to',
      ),
      targets: described(
        TARGETS,
        'In place of the seed: the streams of an earlier run, each with the request to hit, or 0',
      ),
      form: objectOf(
        {},
        {
          timing: { type: 'string', enum: TIMINGS },
          variant: { ...WHOLE_NUMBER, maximum: 2 },
          moment: { type: 'string', enum: MOMENTS },
          action: { type: 'string', enum: CHAOS_ACTIONS },
          keepsCommits: FLAG,
          splitMs: WHOLE_NUMBER,
          stallMs: WHOLE_NUMBER,
          copiedTopics: arrayOf(TEXT),
          isLater: FLAG,
          isSource: FLAG,
          isRetriable: FLAG,
          failsFetch: FLAG,
          paused: described(
            TARGETS,
            'For failWrite: the readers of an earlier run. Those with position 1 get no records',
          ),
          value: { type: 'string', enum: INSERTED_VALUES },
        },
      ),
    },
  ),
  UsualTraffic: objectOf({
    usual: arrayOf(
      objectOf(
        { name: TEXT, recordCount: WHOLE_NUMBER, isOutput: FLAG, isOneToOne: FLAG },
        { isInDoubt: FLAG },
      ),
    ),
  }),
  Traffic: objectOf({
    writers: arrayOf(
      objectOf({
        name: TEXT,
        library: NULLABLE_TEXT,
        partition: WHOLE_NUMBER,
        batchCount: WHOLE_NUMBER,
        recordCount: WHOLE_NUMBER,
        copyCount: WHOLE_NUMBER,
        repeatedKeyCount: WHOLE_NUMBER,
        hasAcks: FLAG,
        isIdempotent: FLAG,
        inputs: arrayOf(TEXT),
        hasBusyInput: FLAG,
        echoesInput: FLAG,
      }),
    ),
    readers: arrayOf(
      objectOf(
        {
          name: TEXT,
          topic: TEXT,
          group: TEXT,
          clientId: TEXT,
          library: NULLABLE_TEXT,
          partition: WHOLE_NUMBER,
          commits: TEXT,
          hasLeft: FLAG,
          startsAtEnd: FLAG,
          canShare: FLAG,
          deliveryCount: WHOLE_NUMBER,
          committedCount: WHOLE_NUMBER,
          isCaughtUp: FLAG,
        },
        { lastUncommitted: objectOf({ partition: WHOLE_NUMBER, offset: WHOLE_NUMBER }) },
      ),
    ),
    transactionalIds: arrayOf(TEXT),
    unknownFates: described(
      arrayOf(TEXT),
      'The topics with a failed write that may have been given up',
    ),
    hiddenWrites: described(
      arrayOf(objectOf({ topic: TEXT, groups: arrayOf(TEXT), readers: arrayOf(TEXT) })),
      'The failed writes that were given up, unless these groups cause them',
    ),
    gaps: arrayOf(TEXT),
    ungroupedTopics: described(arrayOf(TEXT), 'The topics that a client reads outside groups'),
    timeline: arrayOf(
      objectOf({
        type: { type: 'string', enum: STEP_TYPES },
        topic: TEXT,
        partition: { type: 'integer' },
        actor: described(TEXT, 'The client id of a write, and the group of any other step'),
        offset: INT64,
        recordCount: WHOLE_NUMBER,
        keys: arrayOf(NULLABLE_TEXT),
        error: NULLABLE_TEXT,
      }),
    ),
  }),
  ChaosFault: objectOf(
    {
      id: TEXT,
      moment: TEXT,
      action: TEXT,
      clientId: TEXT,
      text: TEXT,
      isLastWrite: FLAG,
    },
    {
      isIncomplete: described(FLAG, 'The fault did not reach the application'),
      isPending: described(FLAG, 'The fault has steps left'),
      isPartial: described(FLAG, 'For redeliver: some later records were not repeated'),
      reader: described(TEXT, 'The topic, a space, and the group id'),
      topic: described(TEXT, 'For failWrite: the topic of the refused write'),
      isSource: described(FLAG, 'For failWrite: the write follows no read'),
      isResent: described(FLAG, 'For failWrite: the refused record was sent again'),
      awaitedMs: described(WHOLE_NUMBER, 'For failWrite: how long a client waited for the record'),
      inserted: objectOf({ partition: WHOLE_NUMBER, offset: WHOLE_NUMBER }),
      isLooping: described(FLAG, 'For badRecord: the group fetches the record again and again'),
      heldMs: WHOLE_NUMBER,
      mayHaveStopped: FLAG,
      isStalled: described(FLAG, 'The member has kept running, and has never committed again'),
      mayChangeBatches: FLAG,
      reach: { type: 'string', enum: ['fetched', 'committed', 'settled'] },
    },
  ),
  WorkerExit: objectOf({
    transactionalIds: described(arrayOf(TEXT), 'The open transactions without a connection'),
  }),
  ChaosWorker: objectOf({ kill: { type: 'string', enum: ['none', 'stalled', 'due'] } }),
  ChaosFaultList: listOf('ChaosFault'),
  SentRequest: objectOf(
    {
      api: TEXT,
      version: WHOLE_NUMBER,
      clientId: NULLABLE_TEXT,
      software: TEXT,
      principal: TEXT,
      broker: WHOLE_NUMBER,
      timestamp: TIMESTAMP,
      topics: arrayOf(objectOf({ topic: TEXT, partitions: arrayOf({ type: 'integer' }) })),
      groups: arrayOf(TEXT),
      transactionalId: NULLABLE_TEXT,
    },
    {
      errors: described(
        arrayOf(TEXT),
        'The errors in the response. Omitted until there is a response, and for forwarded requests.',
      ),
      acks: {
        type: 'integer',
        description: 'Only for Produce requests, like codec and recordCount',
      },
      codec: { type: 'string', enum: ['none', 'gzip', 'snappy', 'lz4', 'zstd'] },
      recordCount: WHOLE_NUMBER,
    },
  ),
  SentRequestList: listOf('SentRequest'),
  Report: objectOf({ report: TEXT, hints: { type: 'array', items: TEXT } }),
  FailedWait: {
    ...objectOf(
      {},
      {
        topic: TEXT,
        group: TEXT,
        name: described(TEXT, 'Keeps the causes whose topic or group contains this text'),
        told: described(arrayOf(TEXT), 'The findings that the library has already named'),
      },
    ),
    additionalProperties: false,
  },
  Causes: objectOf({ hints: arrayOf(TEXT) }),
  ConnectState: objectOf(
    { state: TEXT, worker_id: TEXT },
    { id: WHOLE_NUMBER, trace: TEXT, version: {} },
  ),
  ConnectorStatus: objectOf({
    name: TEXT,
    type: TEXT,
    connector: ref('ConnectState'),
    tasks: arrayOf(ref('ConnectState')),
  }),
};

const AUDIT_SCHEMAS: Properties = {
  AuditFinding: objectOf({
    kind: { type: 'string', enum: AUDIT_KINDS },
    severity: { type: 'string', enum: ['loss', 'risk'] },
    clientId: TEXT,
    group: NULLABLE_TEXT,
    topic: TEXT,
    partition: { type: 'integer' },
    offsets: arrayOf(objectOf({ first: INT64, last: INT64 })),
    recordCount: INT64,
    sentence: TEXT,
    fix: TEXT,
  }),
  AuditReport: objectOf({
    losses: arrayOf(ref('AuditFinding')),
    risks: arrayOf(ref('AuditFinding')),
    accepted: arrayOf(ref('AuditFinding')),
    gaps: described(
      arrayOf(TEXT),
      "The checks that are incomplete, because the audit's memory is bounded",
    ),
    producedRecords: INT64,
    fetchedRecords: INT64,
  }),
};

const RECORD_SCHEMAS: Properties = {
  Bytes: described(objectOf({ base64: TEXT }), 'Data that is not UTF-8 text'),
  NewRecord: objectOf(
    {},
    {
      value: {
        description:
          'A string (written as UTF-8), an object or array (written as JSON with all its digits), null (a ' +
          'tombstone), or any JSON that the schema allows. Either value or valueBase64 is required.',
      },
      valueBase64: described(BASE64, 'The bytes of the value, which no schema changes'),
      key: { description: 'A string, null, or any JSON that the key schema allows' },
      keyBase64: described(BASE64, 'The bytes of the key, which no schema changes'),
      headers: HEADERS,
      partition: WHOLE_NUMBER,
      timestamp: described(
        { ...INT64, type: ['integer', 'string'] },
        'Milliseconds since the Unix epoch, or an ISO 8601 time with a zone',
      ),
    },
  ),
  Record: objectOf(
    {
      topic: TEXT,
      partition: WHOLE_NUMBER,
      offset: INT64,
      timestamp: TIMESTAMP,
      key: { description: 'A string, Bytes, null, or the JSON that its schema decodes' },
      value: { description: 'JSON with all its digits, a string, Bytes, or null' },
      headers: HEADERS,
      keyBase64: described(BASE64, 'The stored bytes of the key'),
      valueBase64: described(BASE64, 'The stored bytes of the value'),
    },
    { keySchemaId: WHOLE_NUMBER, valueSchemaId: WHOLE_NUMBER },
  ),
  RecordList: objectOf(
    { items: arrayOf(ref('Record')) },
    { warning: described({ type: 'string' }, 'Present if the topic does not exist') },
  ),
  RecordCount: objectOf({ count: WHOLE_NUMBER }),
  TopicSchema: objectOf(
    { schema: { type: ['string', 'object', 'array'] } },
    {
      type: { type: 'string', enum: ['AVRO', 'JSON', 'PROTOBUF'], default: 'AVRO' },
      references: arrayOf(objectOf({ name: TEXT, subject: TEXT, version: WHOLE_NUMBER })),
      message: described(TEXT, 'The Protobuf message type to write. Default: the first one.'),
      view: described({ type: 'string', enum: ['natural', 'branches'], default: 'branches' }, VIEW),
    },
  ),
  NewTopic: objectOf(
    { name: withRule(TEXT, { message: 'name is required and must be a string' }) },
    {
      partitions: checkedOnUse(WHOLE_NUMBER),
      config: checkedOnUse(mapOf({ type: ['string', 'number', 'boolean'] })),
      records: checkedOnUse(arrayOf(ref('NewRecord'))),
      keySchema: checkedOnUse(ref('TopicSchema')),
      valueSchema: checkedOnUse(ref('TopicSchema')),
      replicationFactor: checkedOnUse(WHOLE_NUMBER),
    },
  ),
  Topic: objectOf({ name: TEXT }),
};

const GROUP_SCHEMAS: Properties = {
  GroupMember: objectOf({
    memberId: TEXT,
    clientId: TEXT,
    assignment: mapOf(arrayOf(WHOLE_NUMBER)),
  }),
  GroupOffset: objectOf({ topic: TEXT, partition: WHOLE_NUMBER, offset: INT64, end: INT64 }),
  Group: objectOf(
    { offsets: arrayOf(ref('GroupOffset')) },
    { members: described(arrayOf(ref('GroupMember')), 'Only with ready or members') },
  ),
  GroupReset: objectOf(
    {},
    {
      to: withRule(
        {
          type: ['string', 'integer'],
          default: 'earliest',
          description: 'earliest, latest, or milliseconds since the Unix epoch',
        },
        {
          accepts: (to) => to === 'earliest' || to === 'latest' || typeof to === 'number',
          expected: 'earliest, latest or milliseconds since the Unix epoch',
        },
      ),
      topics: described(
        withRule(arrayOf(TEXT), { message: 'topics must be an array of names' }),
        'Default: the topics in which the group has committed offsets',
      ),
    },
  ),
  StateVersion: objectOf({ version: TEXT }),
  GroupPositions: objectOf({
    members: arrayOf(
      objectOf({
        memberId: TEXT,
        hasAssignment: FLAG,
        withoutPosition: arrayOf(TEXT),
        revoked: arrayOf(TEXT),
        idleMs: WHOLE_NUMBER,
      }),
    ),
    sharePartitions: described(
      arrayOf(TEXT),
      'The partitions in which a share group has a start offset',
    ),
  }),
};

const MOVE_MESSAGE = 'topic (a string), partition and nodeId (numbers) are required';
/** `moveLeader` checks the range, and names the partition or broker that does not exist. */
const MOVE_NUMBER = withRule(WHOLE_NUMBER, {
  message: MOVE_MESSAGE,
  accepts: (value) => typeof value === 'number',
});

const BROKER_SCHEMAS: Properties = {
  Time: objectOf({ now: { type: 'string', format: 'date-time' } }),
  TimeChange: objectOf(
    {},
    {
      advance: checkedOnUse({
        type: ['string', 'number'],
        description: 'Milliseconds, or a duration such as 90s, 1h30m or 8d',
      }),
      expireSessions: FLAG,
      set: {
        type: ['string', 'number'],
        description: 'Milliseconds since the Unix epoch, or an ISO 8601 time',
      },
      frozen: FLAG,
    },
  ),
  SnapshotId: objectOf({ id: WHOLE_NUMBER }),
  Snapshot: objectOf({ id: WHOLE_NUMBER, timestamp: { type: 'number' } }),
  SnapshotList: listOf('Snapshot'),
  SnapshotContents: objectOf({
    takenAtMs: { type: 'number' },
    standstills: described(
      arrayOf(objectOf({ fromMs: { type: 'number' }, toMs: { type: 'number' } })),
      'The periods that the data has spent in earlier snapshots',
    ),
    files: arrayOf(objectOf({ path: TEXT, sizeBytes: INT64 })),
  }),
  Broker: objectOf({ nodeId: WHOLE_NUMBER, bootstrapServers: TEXT, isRunning: FLAG }),
  BrokerList: listOf('Broker'),
  NetworkPartition: objectOf({
    sides: described(
      withRule(arrayOf(arrayOf(checkedOnUse(WHOLE_NUMBER))), {
        message: 'sides must be an array of arrays of broker ids, as in [[1], [2, 3]]',
      }),
      'Unlisted brokers form one more side',
    ),
  }),
  LeaderMove: objectOf({
    topic: withRule(TEXT, { message: MOVE_MESSAGE }),
    partition: MOVE_NUMBER,
    nodeId: MOVE_NUMBER,
  }),
};

export const SCHEMAS: Properties = {
  ...FAULT_SCHEMAS,
  ...AUDIT_SCHEMAS,
  ...RECORD_SCHEMAS,
  ...GROUP_SCHEMAS,
  ...BROKER_SCHEMAS,
  Error: objectOf({ error: TEXT }),
};
