/** Lists what a check without a finding has not shown about this application, by group or topic, and how to try it. */
import { formatList } from '../../../broker/core/why/formatting.ts';
import type { ChaosKind } from '../../verdict/faults/chaos-kinds.ts';
import { scopeOf } from '../../verdict/faults/fault.ts';
import { followsRead, isObserver, roleOfReader } from '../../verdict/model/roles.ts';
import { type Reader, type Scene, topicOf, type Writer } from '../../verdict/model/traffic.ts';
import { type Point, planPoints } from '../../verdict/search/points.ts';
import { isInDoubt } from './doubt-text.ts';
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

type Gap = Pick<NeverTried, 'id' | 'advice'> & {
  readonly what: string | ((results: readonly PointResult[]) => string);
  readonly places: (shown: Shown) => readonly string[];
};

/**
 * The gaps that the text lists. The others repeat a line of an uncovered point, or concern every program, so only `--json`
 * and the manual have them.
 */
const LISTED: readonly string[] = [
  'noCommit',
  'readsOutput',
  'noGroup',
  'restart',
  'budget',
  'inputRetry',
  'comparison',
];

/** What the runs point to comes first. The rest is out of a check's reach in every application of that shape. */
const GAPS: readonly Gap[] = [
  {
    id: 'afterRebalance',
    what: 'Whether the consumer resumes after a rebalance or a repeat, because the tests failed under it',
    places: ({ results }) =>
      placesOf(
        results.filter(
          (it) => isInDoubt(it) && ['redeliver', 'secondMember'].includes(it.point.kind),
        ),
      ),
    advice:
      'read their output with --inject redeliver,secondMember. ' +
      'If they pass twice in a row without a fault, but fail here even when they wait 15 s for a result, suspect the consumer',
  },
  {
    id: 'afterFailedWrite',
    what: 'Whether the record survives a failed write, because the tests failed or the consumer stopped there',
    places: ({ results }) =>
      placesOf(
        results.filter(
          ({ outcome, point }) => outcome === 'doubtful' && point.kind === 'failWrite',
        ),
      ),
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
    places: ({ results }) => placesOf(results.filter(({ outcome }) => outcome === 'untried')),
    advice: 'check one short test, or raise --budget',
  },
  {
    id: 'repeat',
    what: 'A record that the handler gets twice',
    places: (it) =>
      groupPlaces(
        handlers(it)
          .filter(({ commits }) => commits !== 'inTransactions')
          .filter(lacksPoint(it, 'redeliver', (point) => !isLaterRepeat(point))),
      ),
    advice:
      'let a test send several records, and keep its consumer running until it has seen the last',
  },
  {
    id: 'laterRepeat',
    what: 'A repeat of all records of later tests that share the consumer',
    places: (it) => missedPlaces(it, isLaterRepeat),
    advice: 'check one test at a time, or let the tests run one after another and await each send',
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
    places: (it) =>
      writePlaces(it.writers.filter(lacksPoint(it, 'failWrite', (point) => !isOutage(point)))),
    advice:
      'if your application writes there, fail a Produce request in a test (see "Fault injection" in the manual), ' +
      'and expect a retry or an error',
  },
  {
    id: 'inputRetry',
    what: "A lost acknowledgement for a producer that follows no read, which --exactly-once takes for a test's input",
    places: (it) => {
      if (!it.isExactlyOnce) return [];
      const planned = new Set(planPoints([it]).map(keyOf));
      return planPoints([{ ...it, isExactlyOnce: false }])
        .filter((point) => point.kind === 'rollingRestart' && !planned.has(keyOf(point)))
        .map(({ place }) => place);
    },
    advice:
      'if your application writes there, check once without --exactly-once, and with --fail-on storedTwice',
  },
  {
    id: 'exhaustedRetries',
    what: 'A write that fails until the client gives up, and what the handler does then',
    places: (it) => missedPlaces(it, isOutage),
    advice: "in the tests, let the producer's retries or its delivery timeout end within 10 s",
  },
  {
    id: 'workerCrash',
    what: 'A crash of the worker at some moments of its work',
    places: (it) => missedPlaces(it, ({ kind }) => kind === 'killWorker'),
    advice: 'add --expect-keys INPUT:OUTPUT, and send several records',
  },
  {
    id: 'badValue',
    what: (results) => {
      const missed = results.filter(
        (it) => it.point.kind === 'badRecord' && it.outcome === 'notCovered',
      );
      return formatList([...new Set(missed.map(({ point }) => point.title))]).replace(/^a/, 'A');
    },
    places: (it) => missedPlaces(it, ({ kind }) => kind === 'badRecord'),
    advice: 'send such a record in a test, and expect that the valid record behind it is handled',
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
    places: (it) =>
      groupPlaces(handlers(it).filter((reader) => resultsAt(it, reader, 'badRecord').length === 0)),
    advice:
      'add --inject badRecord. It needs a test that writes the input, and a group that commits',
  },
  {
    id: 'readError',
    what: "An error that reaches the consumer's poll loop, as when a broker restarts",
    places: (it) =>
      groupPlaces(
        handlers(it).filter(
          lacksPoint(it, 'rollingRestart', ({ forms }) => forms[0]!.type === 'fetchError'),
        ),
      ),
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
  return GAPS.map((gap) => ({
    ...gap,
    what: typeof gap.what === 'string' ? gap.what : gap.what(results),
    places: [...new Set(brokers.flatMap(gap.places))],
  })).filter(({ places }) => places.length > 0);
}

export function neverTriedLines(gaps: readonly NeverTried[]): string[] {
  return gaps
    .filter(({ id }) => LISTED.includes(id))
    .map(({ id, what, places, advice }) => {
      const where = id === 'budget' ? '' : `, for ${formatList(places)}`;
      return `never tried${where}: ${what[0]!.toLowerCase()}${what.slice(1)}. Try: ${advice}`;
    });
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

function placesOf(results: readonly PointResult[]): string[] {
  return results.map(({ point }) => point.place);
}

/** Returns the places of the selected points that a run has tried, and has not covered. */
function missedPlaces({ results }: Shown, selects: (point: Point) => boolean): string[] {
  return placesOf(
    results.filter(({ point, outcome }) => outcome === 'notCovered' && selects(point)),
  );
}

/**
 * Returns a filter for the streams that have none of the selected points of a kind, or one that is not covered. `--inject`
 * and the budget have gaps of their own.
 */
function lacksPoint(
  shown: Shown,
  kind: ChaosKind,
  selects: (point: Point) => boolean = () => true,
): (stream: Reader | Writer) => boolean {
  return (stream) => {
    const own = resultsAt(shown, stream, kind).filter(({ point }) => selects(point));
    const isMissed = own.length === 0 || own.some(({ outcome }) => outcome === 'notCovered');
    return isMissed && !isLeftOut(shown, kind);
  };
}

function resultsAt({ results }: Shown, { name }: Reader | Writer, kind: ChaosKind): PointResult[] {
  return results.filter(({ point }) => point.kind === kind && point.streams[point.index] === name);
}

function keyOf({ title, streams, index }: Point): string {
  return `${title} ${streams[index]}`;
}

function isLaterRepeat({ forms }: Point): boolean {
  return scopeOf(forms[0]!).isLater === true;
}

function isOutage({ forms }: Point): boolean {
  return forms[0]!.type === 'outage';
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
