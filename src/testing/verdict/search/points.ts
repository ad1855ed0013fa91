/** Derives, from the run without faults, the points at which a fault can matter. */
import type { ChaosKind } from '../faults/chaos-kinds.ts';
import { type Fault, type InsertedValue, kindOf, LATER_ROUNDS_MAX } from '../faults/fault.ts';
import type { ChaosAction, Moment } from '../faults/schedule.ts';
import { followsRead, isCarelessFeeder, isObserver, isSource } from '../model/roles.ts';
import { type Reader, type Scene, type Traffic, topicOf, type Writer } from '../model/traffic.ts';

/** One fault for one stream. */
export type Point = {
  readonly kind: ChaosKind;
  /** Names the fault. One run can try it at many points. */
  readonly title: string;
  /** Names the stream for the user. */
  readonly place: string;
  /** The ordinal of the broker. */
  readonly broker: number;
  /** The names of all streams of this sort on that broker, and the index of this one. */
  readonly streams: readonly string[];
  readonly index: number;
  readonly position: number;
  /** A slow point is tried when the others are done, unless it is the first of its kind. */
  readonly isSlow: boolean;
  /** How often the fault may hit the stream in one run. Default: 1. */
  readonly roundCount?: number;
  /** Each form is tried if the previous one has not arrived, or was too long for the command. */
  readonly forms: readonly Fault[];
};

type Site = Pick<Point, 'place' | 'streams' | 'index' | 'position' | 'roundCount' | 'forms'>;
type Probe = readonly [title: string, sites: (scene: Scene) => Site[]];

/** The faults, likeliest first. */
const PROBES: readonly Probe[] = [
  [
    'a write that keeps failing',
    (it) => writerSites(it, canRefuse, [{ type: 'refuse', count: 6 }]),
  ],
  [
    'a failed write that follows no read',
    (it) =>
      writerSites(it, (writer) => writer.hasAcks && isSource(it, writer), [
        { type: 'refuse', count: 1, isSource: true },
      ]),
  ],
  ['a repeated delivery', (it) => readerSites(it, (reader) => repeatForms(it, reader))],
  ['a crash during the first write', (it) => killSites(it, () => 1)],
  ['a second member', (it) => readerSites(it, ({ canShare }) => (canShare ? VISITS : []))],
  [
    'a failed fetch',
    (it) =>
      readerSites(it, (reader) => (reader.committedCount > 0 ? [{ type: 'fetchError' }] : [])),
  ],
  ['slow acknowledgements', (it) => writerSites(it, hasAcks, SLOW_ACKS)],
  [
    'a crash after a commit',
    (it) => (it.hasWorker && it.readers.length > 0 ? [workerSite(1, [0])] : []),
  ],
  // Concurrent handlers finish out of order, which shows only when some writes succeed and others do not.
  ['a crash during the second write', (it) => killSites(it, (count) => (count > 1 ? 2 : 0))],
  [
    'a crash during a late write',
    (it) => killSites(it, (count) => (count > 3 ? Math.floor(count * 0.75) : 0)),
  ],
  [
    'a later write that fails once',
    (it) => writerSites(it, canRefuse, [{ type: 'refuse', count: 1 }], 2),
  ],
  ['a lost acknowledgement', lostAckSites],
  [
    'a dropped connection',
    (it) =>
      writerSites(it, (writer) => !isCarelessFeeder(it, writer), [
        restartStep('write', 'dropConnection'),
      ]),
  ],
  [
    'an eviction before the first commit',
    (it) =>
      namedSites(it, 'topic', ({ startsAtEnd }) => startsAtEnd, restartStep('start', 'evictAfter')),
  ],
  [
    'an eviction in a transaction',
    (it) =>
      namedSites(
        it,
        'group',
        ({ commits }) => commits === 'inTransactions',
        restartStep('commit', 'evictBefore'),
      ),
  ],
  [
    'a lost answer to the end of a transaction',
    ({ transactionalIds: ids }) =>
      sitesOf(ids, (at) => [
        `transactional id ${ids[at]}`,
        [restartStep('transaction', 'loseAck')],
      ]),
  ],
];
/** The faults that take long, or often prove nothing. They get what the others leave of the budget. */
const SLOW_PROBES: readonly Probe[] = [
  ['a repeat of every later delivery', laterRepeatSites],
  [
    'a write that fails until the client gives up',
    (it) => writerSites(it, canRefuse, [{ type: 'outage' }]),
  ],
  ['a tombstone', (it) => insertSites(it, 'null')],
  ['a malformed value', (it) => insertSites(it, 'malformed')],
  ['an empty value', (it) => insertSites(it, 'empty')],
  ['an unknown schema id', (it) => insertSites(it, 'unknownSchema')],
];
const VISITS: readonly Fault[] = [
  { type: 'join', timing: 'heldAck' },
  { type: 'join', timing: 'immediate' },
];
const SLOW_ACKS: readonly Fault[] = [
  { type: 'delay', delayMs: 1000 },
  { type: 'delay', delayMs: 300 },
];

/** `scenes` has an entry for each broker. */
export function planPoints(scenes: readonly Scene[]): Point[] {
  return [PROBES, SLOW_PROBES].flatMap((probes) =>
    probes.flatMap(([title, sites]) =>
      scenes.flatMap((scene, broker) =>
        sites(scene).map((site) => ({
          kind: kindOf(site.forms[0]!),
          title,
          broker,
          isSlow: probes === SLOW_PROBES,
          ...site,
        })),
      ),
    ),
  );
}

/** Returns the topics that the worker writes to. */
export function workerOutputs({ writers, outputs }: Scene): readonly string[] {
  return outputs.length > 0
    ? outputs
    : writers.filter(followsRead).map(({ name }) => topicOf(name));
}

export function readerSites(scene: Scene, formsOf: (reader: Reader) => readonly Fault[]): Site[] {
  const { readers } = scene;
  return sitesOf(
    readers.map(({ name }) => name),
    (at) => {
      const reader = readers[at]!;
      return [
        `group ${reader.group} on ${reader.topic}`,
        isObserver(scene, reader) ? [] : formsOf(reader),
      ];
    },
  );
}

export function hasSeveralRecords(traffic: Traffic, reader: Reader): boolean {
  const recordCount = sendersTo(traffic, reader).reduce((sum, it) => sum + it.recordCount, 0);
  return reader.committedCount > 1 || recordCount > 1;
}

function sendersTo({ writers }: Traffic, { topic }: Reader): Writer[] {
  return writers.filter(({ name }) => topicOf(name) === topic);
}

/** The broker cannot see where a test ends. Tests that share a group have separate writes and deliveries, though. */
function laterRepeatSites(scene: Scene): Site[] {
  const roundCountOf = (reader: Reader): number => {
    const writeCount = sendersTo(scene, reader).reduce((sum, it) => sum + it.batchCount, 0);
    return Math.min(writeCount - 1, reader.deliveryCount - 1, LATER_ROUNDS_MAX);
  };
  const formsOf = (reader: Reader): Fault[] =>
    repeatForms(scene, reader).flatMap((it) =>
      it.type === 'rewind' && (it.timing === 'heldAck' || it.timing === 'heartbeat')
        ? [{ ...it, isLater: true }]
        : [],
    );
  return readerSites(scene, (it) => (roundCountOf(it) > 0 ? formsOf(it) : [])).map((site) => ({
    ...site,
    roundCount: roundCountOf(scene.readers[site.index]!),
  }));
}

/** A record can be put in front of a client's write, but not in front of the records with which a topic starts. */
function insertSites(scene: Scene, value: InsertedValue): Site[] {
  return readerSites(scene, (it) =>
    sendersTo(scene, it).length > 0 ? [{ type: 'insert', value }] : [],
  );
}

function repeatForms(scene: Scene, reader: Reader): Fault[] {
  const { isExactlyOnce } = scene;
  const { commits } = reader;
  if (commits === 'inTransactions') return [];
  const senders = sendersTo(scene, reader).filter(hasAcks);
  const forms: Fault[] = senders.length > 0 ? [{ type: 'rewind', timing: 'heldAck' }] : [];
  // The second attempt evicts the member, because some clients keep their position in a rebalance.
  forms.push({ type: 'rewind', timing: 'heartbeat', evicts: forms.length > 0 });
  if (commits === 'directly' && hasSeveralRecords(scene, reader))
    forms.push({ type: 'rewind', timing: 'lastRecord' });
  if (commits === 'directly') forms.push({ type: 'rewind', timing: 'immediate' });
  if (!isExactlyOnce && senders.some((it) => !it.isIdempotent)) forms.push({ type: 'duplicate' });
  return forms;
}

/** The command beside a worker only supplies the input, so its writes are left alone. */
function writerSites(
  scene: Scene,
  applies: (writer: Writer) => boolean,
  forms: readonly Fault[],
  position: number = 1,
): Site[] {
  const { writers, readers, hasWorker } = scene;
  return sitesOf(
    writers.map(({ name }) => name),
    (at) => {
      const writer = writers[at]!;
      const topic = topicOf(writer.name);
      const isInput = hasWorker && !followsRead(writer) && readers.some((it) => it.topic === topic);
      return [
        `the writes to ${topic}`,
        !isInput && writer.batchCount >= position && applies(writer) ? forms : [],
      ];
    },
  ).map((site) => ({ ...site, position }));
}

/** A processor's promise of exactly once does not cover the test that writes its input. */
function lostAckSites(scene: Scene): Site[] {
  const sparesInput = scene.isExactlyOnce && scene.writers.some(followsRead);
  return writerSites(scene, sparesInput ? canRefuse : hasAcks, [restartStep('write', 'loseAck')]);
}

function killSites(scene: Scene, positionAmong: (writeCount: number) => number): Site[] {
  const outputs = scene.hasWorker ? workerOutputs(scene) : [];
  const count = scene.writers.reduce(
    (sum, it) => sum + (outputs.includes(topicOf(it.name)) ? it.batchCount : 0),
    0,
  );
  const position = count === 0 ? 0 : positionAmong(count);
  return position === 0 ? [] : [workerSite(position, [6000, 300])];
}

function workerSite(position: number, delaysMs: readonly (0 | 300 | 6000)[]): Site {
  return {
    place: 'the worker',
    streams: ['worker'],
    index: 0,
    position,
    forms: delaysMs.map((delayMs) => ({ type: 'kill', delayMs })),
  };
}

function namedSites(
  scene: Scene,
  field: 'topic' | 'group',
  applies: (reader: Reader) => boolean,
  form: Fault,
): Site[] {
  const readers = scene.readers.filter(applies);
  const names = [...new Set(readers.map((it) => it[field]))];
  const wanted = new Set(readers.filter((it) => !isObserver(scene, it)).map((it) => it[field]));
  return sitesOf(names, (at) => [`${field} ${names[at]}`, wanted.has(names[at]!) ? [form] : []]);
}

function sitesOf(
  streams: readonly string[],
  describe: (index: number) => [place: string, forms: readonly Fault[]],
): Site[] {
  return streams.flatMap((_, index) => {
    const [place, forms] = describe(index);
    return forms.length === 0 ? [] : [{ place, streams, index, position: 1, forms }];
  });
}

function restartStep(moment: Moment, action: ChaosAction): Fault {
  return { type: 'restart', step: { moment, action } };
}

function hasAcks(writer: Writer): boolean {
  return writer.hasAcks;
}

function canRefuse(writer: Writer): boolean {
  return writer.hasAcks && followsRead(writer);
}
