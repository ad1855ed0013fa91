/** Orders the runs of a check, and keeps what has become of each point. */

import { assert } from '../../../base/assert.ts';
import { groupBy } from '../../../base/collections/maps.ts';
import type { Fault } from '../faults/fault.ts';
import type { Reason } from '../judge/table.ts';
import type { Point } from './points.ts';

/** The points that one run tries, all with the same fault in the same form. */
export type Attempt = { points: readonly Point[]; readonly form: Fault };

/** Why a point is not covered: the reason of a row of the verdict table, and its words for the report. */
export type Miss = { readonly reason: Reason; readonly text: string };

type State = { readonly triedForms: Set<string>; isCovered: boolean; miss: Miss | null };

/** `miss` is null if the point is covered, or if no run has tried it. `isSuspect` marks an unfinished search. */
export type PointState = Pick<State, 'isCovered' | 'miss'> & {
  readonly point: Point;
  readonly isSuspect: boolean;
};

export class PointQueue {
  private readonly states: Map<Point, State>;
  private attempts: Attempt[] = [];
  /** The points of the stages that have not begun. */
  private readonly stages: Point[][];
  /** The first attempt of each fault, and the attempts that wait only for those. */
  private firstAttempts: ReadonlySet<Attempt> = new Set();
  private readonly deferred: WeakSet<Attempt> = new WeakSet();
  /** The attempts that search a failed run for its cause. */
  private readonly searches: WeakSet<Attempt> = new WeakSet();
  /** The other points of a failed run, which are to blame if the first part passes. */
  private readonly remainders: WeakMap<Attempt, Attempt> = new WeakMap();

  constructor(points: readonly Point[]) {
    this.states = new Map(
      points.map((it) => [it, { triedForms: new Set(), isCovered: false, miss: null }]),
    );
    this.stages = [...groupBy(points, ({ stage }) => stage).values()];
  }

  take(): Attempt | undefined {
    if (this.attempts.length === 0) {
      this.attempts = this.inNextForm(this.stages.shift() ?? []);
      this.firstAttempts = new Set(this.attempts);
    }
    const attempt = this.attempts.shift();
    for (const it of attempt?.points ?? [])
      this.states.get(it)!.triedForms.add(keyOf(attempt!.form));
    return attempt;
  }

  /** Returns the form in which a point will be tried again, if any. */
  nextFormOf(point: Point): Fault | undefined {
    return this.attempts.find(({ points }) => points.includes(point))?.form;
  }

  cover(point: Point): void {
    Object.assign(this.states.get(point)!, { isCovered: true, miss: null });
  }

  /** An inconclusive form does not take back what another has covered, and says more than one that did not arrive. */
  miss(point: Point, miss: Miss): void {
    const state = this.states.get(point)!;
    if (!state.isCovered && (miss.reason !== 'notReached' || state.miss === null))
      state.miss = miss;
  }

  /** Tries the points in their next form, if they have one. A point for which that is already planned keeps its place. */
  advance(points: readonly Point[]): void {
    this.attempts.unshift(...this.inNextForm(points));
  }

  /**
   * Plans the next form for all points of a failed run, after one of them has turned out not to tolerate the form. The
   * other tests are probably alike, so the rest of the search waits.
   */
  abandon({ points, form }: Attempt): void {
    const isAlike = (it: Attempt): boolean =>
      this.searches.has(it) &&
      it.points[0]!.title === points[0]!.title &&
      keyOf(it.form) === keyOf(form);
    const others = this.attempts.filter(isAlike).flatMap((it) => it.points);
    if (others.length > 0) this.defer(this.inNextForm([...points, ...others]));
  }

  /** Drops the further forms of points that need none. */
  finish(points: readonly Point[]): void {
    for (const attempt of this.attempts)
      attempt.points = attempt.points.filter(
        (it) => !points.includes(it) || this.hasTried(it, attempt.form),
      );
    this.attempts = this.attempts.filter((it) => it.points.length > 0);
  }

  /** Tries the points again in the same form, after all other faults have had a run. */
  postpone(points: readonly Point[], form: Fault): void {
    if (points.length > 0) this.attempts.push({ points, form });
  }

  /**
   * Looks for the point that has failed the command: first among `suspects`, or in one half if all are suspects. After a
   * slow failure, the other faults go first, because a few more such runs would use up the budget.
   */
  split({ points, form }: Attempt, suspects: readonly Point[], isSlow: boolean): void {
    assert(points.length > 1 && suspects.length > 0, 'each part has a point');
    const part =
      suspects.length < points.length ? suspects : points.slice(0, Math.ceil(points.length / 2));
    const first = { points: part, form };
    const remainder = { points: points.filter((it) => !part.includes(it)), form };
    this.searches.add(first).add(remainder);
    this.remainders.set(first, remainder);
    if (isSlow && this.attempts.some((it) => this.firstAttempts.has(it))) this.defer([first]);
    else this.attempts.unshift(first);
    this.attempts.push(remainder);
  }

  /** Continues the search at once if this attempt was the first part of a failed run. */
  acquit(attempt: Attempt): void {
    const remainder = this.remainders.get(attempt);
    if (remainder !== undefined)
      this.attempts = [remainder, ...this.attempts.filter((it) => it !== remainder)];
  }

  /** A point that may have caused an unexplained failure is not covered, even if it has passed in another form. */
  results(): PointState[] {
    const suspects = new Set(
      this.attempts.flatMap((it) => (this.searches.has(it) ? it.points : [])),
    );
    return [...this.states].map(([point, { isCovered, miss }]) => {
      const isSuspect = suspects.has(point);
      return { point, isCovered: isCovered && !isSuspect, miss, isSuspect };
    });
  }

  private defer(attempts: readonly Attempt[]): void {
    const at = this.attempts.findLastIndex(
      (it) => this.firstAttempts.has(it) || this.deferred.has(it),
    );
    for (const it of attempts) this.deferred.add(it);
    this.attempts.splice(at + 1, 0, ...attempts);
  }

  private hasTried(point: Point, form: Fault): boolean {
    return this.states.get(point)!.triedForms.has(keyOf(form));
  }

  private inNextForm(points: readonly Point[]): Attempt[] {
    const planned = new Set(
      this.attempts.flatMap(({ points, form }) => points.filter((it) => !this.hasTried(it, form))),
    );
    const byFault = new Map<string, { points: Point[]; form: Fault }>();
    for (const point of points) {
      const form = point.forms.find((it) => !this.hasTried(point, it));
      if (form === undefined || planned.has(point)) continue;
      const key = `${point.title} ${keyOf(form)}`;
      if (!byFault.has(key)) byFault.set(key, { points: [], form });
      byFault.get(key)!.points.push(point);
    }
    return [...byFault.values()];
  }
}

function keyOf(form: Fault): string {
  return JSON.stringify(form);
}
