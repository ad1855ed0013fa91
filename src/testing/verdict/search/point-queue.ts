/**
 * Orders the runs of a check, and keeps what has become of each point. Breadth comes before depth: each kind of fault has
 * one run, the opening, before any point gets a second form, and before a failed run is searched for its point.
 */

import { assert } from '../../../base/assert.ts';
import type { ChaosKind } from '../faults/chaos-kinds.ts';
import { type Fault, kindOf } from '../faults/fault.ts';
import type { Reason } from '../judge/reasons.ts';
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
  /** The points that wait until no other attempt is left. */
  private readonly slowPoints: Point[];
  private readonly opening: ReadonlySet<Attempt>;
  /** The first attempt of each fault, and the attempts that wait only for those. */
  private firstAttempts: ReadonlySet<Attempt>;
  private readonly deferred: WeakSet<Attempt> = new WeakSet();
  /** The attempts that search a failed run for its cause. */
  private readonly searches: WeakSet<Attempt> = new WeakSet();
  /** The other points of a failed run, which are to blame if the first part passes. */
  private readonly remainders: WeakMap<Attempt, Attempt> = new WeakMap();

  constructor(points: readonly Point[]) {
    this.states = new Map(
      points.map((it) => [it, { triedForms: new Set(), isCovered: false, miss: null }]),
    );
    const all = this.inNextForm(points);
    // A write that follows no read is the main risk of an outbox, whatever else the application writes.
    const opening = all.filter(
      (it) =>
        (it.form.type === 'refuse' && it.form.isSource) ||
        all.find(({ form }) => kindOf(form) === kindOf(it.form)) === it,
    );
    const opened = new Set(opening.flatMap((it) => it.points));
    const others = points.filter((it) => !opened.has(it));
    this.opening = new Set(opening);
    this.attempts = [...opening, ...this.inNextForm(others.filter((it) => !it.isSlow))];
    this.firstAttempts = new Set(this.attempts);
    this.slowPoints = others.filter((it) => it.isSlow);
  }

  take(): Attempt | undefined {
    if (this.attempts.length === 0) {
      this.attempts = this.inNextForm(this.slowPoints.splice(0));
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
    this.afterOpening(this.inNextForm(points));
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

  /**
   * Tries the points that a run has not reached again in the same form, after all other faults have had a run. One refused
   * write often keeps a test from making the next, so the opening has a second run for those.
   */
  postpone(attempt: Attempt, points: readonly Point[]): void {
    if (points.length === 0) return;
    const again = { points, form: attempt.form };
    if (points[0]!.kind !== 'failWrite') this.attempts.push(again);
    else if (this.opening.has(attempt)) this.attempts.unshift(again);
    else this.afterOpening([again]);
  }

  /** Makes an attempt again, as soon as the opening is over. */
  repeat({ points, form }: Attempt): void {
    if (points.length > 0) this.afterOpening([{ points, form }]);
  }

  /** Makes an attempt again after those of another kind. Returns false if that kind has none left. */
  repeatAfter(kind: ChaosKind, { points, form }: Attempt): boolean {
    const at = this.attempts.findLastIndex((it) => kindOf(it.form) === kind);
    if (at >= 0) this.attempts.splice(at + 1, 0, { points, form });
    return at >= 0;
  }

  /**
   * Looks for the point that has failed the command: first among `suspects`, or in one half if all are suspects. A suspect
   * that the broker has `seen` fail is confirmed at once. After a `slow` failure, all other faults go first, because a few
   * more such runs would use up the budget.
   */
  split(
    { points, form }: Attempt,
    suspects: readonly Point[],
    failure: 'seen' | 'quick' | 'slow',
  ): void {
    assert(points.length > 1 && suspects.length > 0, 'each part has a point');
    const part =
      suspects.length < points.length ? suspects : points.slice(0, Math.ceil(points.length / 2));
    const first = { points: part, form };
    const remainder = { points: points.filter((it) => !part.includes(it)), form };
    this.searches.add(first).add(remainder);
    this.remainders.set(first, remainder);
    if (failure === 'seen') this.attempts.unshift(first);
    else if (failure === 'slow' && this.attempts.some((it) => this.firstAttempts.has(it)))
      this.defer([first]);
    else this.afterOpening([first]);
    this.attempts.push(remainder);
  }

  /** Continues the search if this attempt was the first part of a failed run. */
  acquit(attempt: Attempt): void {
    const remainder = this.remainders.get(attempt);
    if (remainder === undefined) return;
    this.attempts = this.attempts.filter((it) => it !== remainder);
    this.afterOpening([remainder]);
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

  private afterOpening(attempts: readonly Attempt[]): void {
    const at = this.attempts.findLastIndex((it) => this.opening.has(it));
    this.attempts.splice(at + 1, 0, ...attempts);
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
