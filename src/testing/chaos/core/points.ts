/** Derives, from the run without faults, the points at which a fault can matter. */
import { type FaultForm, topicOf } from './aim.ts';
import type { ChaosKind } from './chaos-kinds.ts';
import { findObserverSign } from './observers.ts';
import type { Application, Reader, Scene, Traffic, Writer } from './traffic.ts';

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
  /** Each form is tried if the previous one has not arrived, or was too long for the command. */
  readonly forms: readonly FaultForm[];
};

type Site = Pick<Point, 'place' | 'streams' | 'index' | 'position' | 'forms'>;
type Probe = readonly [kind: ChaosKind, title: string, sites: (scene: Scene) => Site[]];

/** The faults, likeliest first. */
const PROBES: readonly Probe[] = [
  [
    'redeliver',
    'a repeated delivery',
    (it) => readerSites(it, (reader) => repeatForms(it, reader)),
  ],
  ['killWorker', 'a crash during the first write', (it) => killSites(it, () => 1)],
  ['failWrite', 'a write that keeps failing', (it) => writerSites(it, mayFail, [{ variant: 2 }])],
  [
    'slowAck',
    'slow acknowledgements',
    (it) => writerSites(it, hasAcks, [{ variant: 0 }, { variant: 1 }]),
  ],
  [
    'killWorker',
    'a crash after a commit',
    (it) => (it.hasWorker && it.readers.length > 0 ? [workerSite(1, 2)] : []),
  ],
  // Concurrent handlers finish out of order, which shows only when some writes succeed and others do not.
  [
    'killWorker',
    'a crash during the second write',
    (it) => killSites(it, (count) => (count > 1 ? 2 : 0)),
  ],
  [
    'killWorker',
    'a crash during a late write',
    (it) => killSites(it, (count) => (count > 3 ? Math.floor(count * 0.75) : 0)),
  ],
  [
    'secondMember',
    'a second member',
    (it) => readerSites(it, ({ canShare }) => (canShare ? VISITS : [])),
  ],
  [
    'failWrite',
    'a later write that fails once',
    (it) => writerSites(it, mayFail, [{ variant: 0 }], 2),
  ],
  ['rollingRestart', 'a lost acknowledgement', lostAckSites],
  [
    'rollingRestart',
    'a dropped connection',
    (it) =>
      writerSites(it, (writer) => !isCarelessFeeder(it, writer), [
        { moment: 'write', action: 'dropConnection' },
      ]),
  ],
  [
    'rollingRestart',
    'an eviction before the first commit',
    (it) =>
      namedSites(it, 'topic', ({ startsAtEnd }) => startsAtEnd, {
        moment: 'start',
        action: 'evictAfter',
      }),
  ],
  [
    'rollingRestart',
    'an eviction in a transaction',
    (it) =>
      namedSites(it, 'group', ({ commits }) => commits === 'inTransactions', {
        moment: 'commit',
        action: 'evictBefore',
      }),
  ],
  [
    'rollingRestart',
    'a lost answer to the end of a transaction',
    ({ transactionalIds: ids }) =>
      sitesOf(ids, (at) => [
        `transactional id ${ids[at]}`,
        [{ moment: 'transaction', action: 'loseAck' }],
      ]),
  ],
];
const VISITS: readonly FaultForm[] = [{ timing: 'heldAck' }, { timing: 'immediate' }];

/** `traffic` has an entry for each broker. */
export function planPoints(traffic: readonly Traffic[], application: Application): Point[] {
  return PROBES.flatMap(([kind, title, sites]) =>
    traffic.flatMap((it, broker) =>
      sites({ ...it, ...application }).map((site) => ({ kind, title, broker, ...site })),
    ),
  );
}

/** Returns whether a writer seems to be a test that supplies a handler's input with acks=0, which is kafka-go's default. */
export function isCarelessFeeder(scene: Scene, writer: Writer): boolean {
  if (writer.hasAcks || isOutput(writer)) return false;
  return scene.readers.some(
    (it) => it.topic === topicOf(writer.name) && findObserverSign(scene, it) === null,
  );
}

/** Returns the topics that the worker writes to. */
export function workerOutputs({ writers, outputs }: Scene): readonly string[] {
  return outputs.length > 0 ? outputs : writers.filter(isOutput).map(({ name }) => topicOf(name));
}

export function readerSites(
  scene: Scene,
  formsOf: (reader: Reader) => readonly FaultForm[],
): Site[] {
  const { readers } = scene;
  return sitesOf(
    readers.map(({ name }) => name),
    (at) => {
      const reader = readers[at]!;
      return [
        `group ${reader.group} on ${reader.topic}`,
        findObserverSign(scene, reader) === null ? formsOf(reader) : [],
      ];
    },
  );
}

export function hasSeveralRecords(
  { writers }: Traffic,
  { topic, committedCount }: Reader,
): boolean {
  const own = writers.filter(({ name }) => topicOf(name) === topic);
  return committedCount > 1 || own.reduce((sum, it) => sum + it.recordCount, 0) > 1;
}

function repeatForms(scene: Scene, reader: Reader): FaultForm[] {
  const { writers, isExactlyOnce } = scene;
  const { topic, commits } = reader;
  if (commits === 'inTransactions') return [];
  const senders = writers.filter((it) => it.hasAcks && topicOf(it.name) === topic);
  const forms: FaultForm[] = senders.length > 0 ? [{ timing: 'heldAck' }] : [];
  // The second attempt evicts the member, because some clients keep their position in a rebalance.
  forms.push({ timing: 'heartbeat', variant: forms.length > 0 ? 2 : 0 });
  if (commits === 'directly' && hasSeveralRecords(scene, reader))
    forms.push({ timing: 'lastRecord' });
  if (commits === 'directly') forms.push({ timing: 'immediate' });
  if (!isExactlyOnce && senders.some((it) => !it.isIdempotent)) forms.push({ timing: 'retry' });
  return forms;
}

/** The command beside a worker only supplies the input, so its writes are left alone. */
function writerSites(
  scene: Scene,
  applies: (writer: Writer) => boolean,
  forms: readonly FaultForm[],
  position: number = 1,
): Site[] {
  const { writers, readers, hasWorker } = scene;
  return sitesOf(
    writers.map(({ name }) => name),
    (at) => {
      const writer = writers[at]!;
      const topic = topicOf(writer.name);
      const isInput = hasWorker && !isOutput(writer) && readers.some((it) => it.topic === topic);
      return [
        `the writes to ${topic}`,
        !isInput && writer.batchCount >= position && applies(writer) ? forms : [],
      ];
    },
  ).map((site) => ({ ...site, position }));
}

/** A processor's promise of exactly once does not cover the test that writes its input. */
function lostAckSites(scene: Scene): Site[] {
  const sparesInput = scene.isExactlyOnce && scene.writers.some(isOutput);
  return writerSites(scene, sparesInput ? mayFail : hasAcks, [
    { moment: 'write', action: 'loseAck' },
  ]);
}

function killSites(scene: Scene, positionAmong: (writeCount: number) => number): Site[] {
  const outputs = scene.hasWorker ? workerOutputs(scene) : [];
  const count = scene.writers.reduce(
    (sum, it) => sum + (outputs.includes(topicOf(it.name)) ? it.batchCount : 0),
    0,
  );
  const position = count === 0 ? 0 : positionAmong(count);
  return position === 0 ? [] : [workerSite(position, 0, 1)];
}

function workerSite(position: number, ...variants: (0 | 1 | 2)[]): Site {
  return {
    place: 'the worker',
    streams: ['worker'],
    index: 0,
    position,
    forms: variants.map((variant) => ({ variant })),
  };
}

function namedSites(
  scene: Scene,
  field: 'topic' | 'group',
  applies: (reader: Reader) => boolean,
  form: FaultForm,
): Site[] {
  const readers = scene.readers.filter(applies);
  const names = [...new Set(readers.map((it) => it[field]))];
  const wanted = new Set(
    readers.filter((it) => findObserverSign(scene, it) === null).map((it) => it[field]),
  );
  return sitesOf(names, (at) => [`${field} ${names[at]}`, wanted.has(names[at]!) ? [form] : []]);
}

function sitesOf(
  streams: readonly string[],
  describe: (index: number) => [place: string, forms: readonly FaultForm[]],
): Site[] {
  return streams.flatMap((_, index) => {
    const [place, forms] = describe(index);
    return forms.length === 0 ? [] : [{ place, streams, index, position: 1, forms }];
  });
}

function isOutput({ inputs }: Writer): boolean {
  return inputs.length > 0;
}

function hasAcks(writer: Writer): boolean {
  return writer.hasAcks;
}

function mayFail(writer: Writer): boolean {
  return writer.hasAcks && isOutput(writer);
}
