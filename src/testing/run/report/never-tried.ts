/** Lists what a check without a finding has not shown about this application, by group or topic, and how to try it. */
import { formatList } from '../../../broker/core/why/formatting.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import { followsRead, isObserver, roleOfReader } from '../../verdict/model/roles.ts';
import { type Reader, type Scene, topicOf, type Writer } from '../../verdict/model/traffic.ts';
import { planPoints } from '../../verdict/search/points.ts';
import type { PointResult } from './point-results.ts';

export type NeverTried = {
  /** Programs should match on it, because the sentences may change between releases. */
  readonly id: string;
  readonly what: string;
  readonly places: readonly string[];
  readonly advice: string;
};

/** The traffic of one broker without faults, the results of its points, and the kinds of faults that the check has had. */
type Shown = Scene & {
  readonly results: readonly PointResult[];
  readonly kinds: readonly ChaosKind[];
};

type Gap = Omit<NeverTried, 'places'> & { readonly places: (shown: Shown) => readonly string[] };

/** What the runs point to comes first. The rest is out of a check's reach in every application of that shape. */
const GAPS: readonly Gap[] = [
  {
    id: 'afterRebalance',
    what: 'Whether the consumer resumes after a rebalance or a repeat, because the tests failed under it',
    places: (it) => doubtedPlaces(it, ['redeliver', 'secondMember']),
    advice:
      'read their output with --inject redeliver,secondMember. ' +
      'If they still fail when they wait 15 s for a result, suspect the consumer',
  },
  {
    id: 'afterFailedWrite',
    what: 'Whether the record survives a failed write, because the tests failed or the consumer stopped there',
    places: (it) => doubtedPlaces(it, ['failWrite']),
    advice:
      'read their output with --inject failWrite. In a test, fail one write, let the application recover, and expect the record',
  },
  {
    id: 'noCommit',
    what: "Any fault for a group that leaves without a commit, as a test's own consumer does",
    places: (it) => observers(it, true),
    advice:
      'if this is your application, it reads everything again after a restart: commit before it closes, and check again',
  },
  {
    id: 'readsOutput',
    what: "Any fault for a group that only reads another group's output, as a test's own consumer does",
    places: (it) => observers(it, false),
    advice: 'if this is your application, check a test that writes its input directly',
  },
  {
    id: 'noGroup',
    what: 'Any fault for a reader outside a consumer group, such as a repeat, a tombstone or a malformed record',
    places: ({ ungroupedTopics = [] }) => ungroupedTopics.map((it) => `the reader of ${it}`),
    advice: 'if this is your application, send such records in a test, and then a valid one',
  },
  {
    id: 'restart',
    what: 'A restart of a group whose commits stayed behind its records in the run without faults',
    places: (it) => groupPlaces(handlers(it).filter(({ isCaughtUp }) => !isCaughtUp)),
    advice:
      'in a test, close the consumer and start another. ' +
      'It gets a handled record again if the last commit is missing or one too low',
  },
  {
    id: 'budget',
    what: 'The faults for which the budget had no time left',
    places: ({ results }) =>
      results.filter(({ outcome }) => outcome === 'untried').map(({ point }) => point.place),
    advice: 'raise --budget, or check fewer tests at a time',
  },
  {
    id: 'repeat',
    what: 'A record that the handler gets twice',
    places: (it) =>
      groupPlaces(
        handlers(it)
          .filter(({ commits }) => commits !== 'inTransactions')
          .filter(lacksPoint(it, 'redeliver')),
      ),
    advice:
      'let a test send several records, and keep its consumer running until it has seen the last',
  },
  {
    id: 'rebalance',
    what: 'A partition that moves to another member while its records are in flight',
    places: (it) => groupPlaces(handlers(it).filter(lacksPoint(it, 'secondMember'))),
    advice:
      'give the topic two partitions, start the consumer before the test sends, and let the test wait 15 s for a result',
  },
  {
    id: 'failedWrite',
    what: 'A write that fails, and whether the producer notices',
    places: (it) => writePlaces(it.writers.filter(lacksPoint(it, 'failWrite'))),
    advice:
      'if your application writes there, fail a Produce request in a test (see "Fault injection" in the manual), ' +
      'and expect a retry or an error',
  },
  {
    id: 'crash',
    what: 'A crash after a commit that runs ahead of the work: auto-commit, a buffer, or handlers that finish out of order',
    places: (it) => (it.hasWorker ? [] : groupPlaces(handlers(it))),
    advice: "let the check start and kill the consumer, with --worker 'COMMAND'",
  },
  {
    id: 'comparison',
    what: "A comparison of the worker's output with its input",
    places: (it) =>
      it.hasWorker && it.outputs.length === 0 ? writePlaces(it.writers.filter(followsRead)) : [],
    advice: 'add --expect-keys INPUT:OUTPUT',
  },
  {
    id: 'ownError',
    what: "An error of the handler's own database or of a service that it calls, which no broker can cause",
    places: (it) => groupPlaces(handlers(it)),
    advice:
      'make that call fail once in a test, and expect that this record and the next are still handled',
  },
  {
    id: 'badRecord',
    what: 'A tombstone, an empty or malformed value, or an unknown schema id',
    places: (it) => groupPlaces(handlers(it).filter(lacksPoint(it, 'badRecord'))),
    advice:
      'add --inject badRecord. It needs a test that writes the input, and a group that commits',
  },
  {
    id: 'readError',
    what: "An error that reaches the consumer's poll loop, as when a broker restarts",
    places: (it) => groupPlaces(handlers(it)),
    advice: 'run --chaos --runs 10 in place of --check, or fail a Fetch request in a test',
  },
  {
    id: 'outage',
    what: "An outage that fills the producer's queue, or outlasts its delivery timeout",
    places: ({ writers }) => writePlaces(writers),
    advice:
      'if your application writes there, give its producer a small queue in a test, ' +
      'delay Produce requests, and count the records',
  },
  {
    id: 'otherKinds',
    what: 'The kinds of faults that --inject has left out',
    places: (it) =>
      planPoints([it])
        .filter(({ kind }) => isLeftOut(it, kind))
        .map(({ place }) => place),
    advice: 'check without --inject',
  },
];

export function findNeverTried(
  scenes: readonly Scene[],
  results: readonly PointResult[],
  kinds: readonly ChaosKind[],
): NeverTried[] {
  const brokers = scenes.map((scene, broker) => ({
    ...scene,
    kinds,
    results: results.filter(({ point }) => point.broker === broker),
  }));
  return GAPS.map((gap) => ({ ...gap, places: [...new Set(brokers.flatMap(gap.places))] })).filter(
    ({ places }) => places.length > 0,
  );
}

/** Gaps at the same places share a heading. */
export function neverTriedLines(gaps: readonly NeverTried[]): string[] {
  const headingOf = ({ places }: NeverTried): string => `Never tried, for ${formatList(places)}:`;
  return [...new Set(gaps.map(headingOf))].flatMap((heading) => [
    heading,
    ...gaps
      .filter((it) => headingOf(it) === heading)
      .flatMap(({ what, advice }) => [`- ${what}`, `    try: ${advice}`]),
  ]);
}

function handlers(scene: Scene): Reader[] {
  return scene.readers.filter((it) => !isObserver(scene, it));
}

function observers(scene: Scene, hasNoCommit: boolean): string[] {
  return groupPlaces(
    scene.readers.filter((it) => {
      const { name, reason } = roleOfReader(scene, it);
      return name === 'observer' && (reason === 'leavesWithoutCommit') === hasNoCommit;
    }),
  );
}

function doubtedPlaces({ results }: Shown, kinds: readonly ChaosKind[]): string[] {
  return results
    .filter((it) => it.doubt !== null && it.outcome !== 'accepted' && kinds.includes(it.point.kind))
    .map(({ point }) => point.place);
}

/** Returns a filter for the streams at which no point of a kind is covered, unless `--inject` or the budget is the cause. */
function lacksPoint(shown: Shown, wanted: string): (stream: Reader | Writer) => boolean {
  return ({ name }) => {
    const own = shown.results.filter(
      ({ point: { kind, streams, index } }) => kind === wanted && streams[index] === name,
    );
    const isPostponed = own.length > 0 && own.every(({ outcome }) => outcome === 'untried');
    return !isLeftOut(shown, wanted) && !isPostponed && !own.some(({ isCovered }) => isCovered);
  };
}

/** Returns whether a check without `--inject` would have had this kind, and this one has not. */
function isLeftOut({ kinds }: Shown, kind: string): boolean {
  return kind !== 'badRecord' && !kinds.some((it) => it === kind);
}

function groupPlaces(readers: readonly Reader[]): string[] {
  return readers.map(({ group, topic }) => `group ${group} on ${topic}`);
}

function writePlaces(writers: readonly Writer[]): string[] {
  return writers.map(({ name }) => `the writes to ${topicOf(name)}`);
}
