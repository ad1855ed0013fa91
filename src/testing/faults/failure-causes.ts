/** The possible causes of a failure on the brokers in this process, since their last reset or restore. */
import { RecentItems } from '../../base/collections/recent-items.ts';
import type { ClientEvent } from '../../broker/core/hints/client-events.ts';
import { Hints } from '../../broker/core/hints/hints.ts';
import {
  causeLines,
  type PossibleCause,
  possibleCauses,
  renderCause,
} from '../../broker/core/hints/possible-causes.ts';
import type { Advice } from '../../broker/core/why/finding.ts';
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import { localFacts } from '../../broker/inspect/why.ts';
import { nowMs } from '../../platform/real-time.ts';
import { type CauseQuery, WAIT_FINDINGS_MAX } from '../wait.ts';
import type { ReportOptions } from './types.ts';

/** Bounds the tests of a shared broker whose last failed wait is remembered. */
const TESTS_MAX = 1000;

/** Every language's library shows this text, so it names options without the syntax of one. */
const LIBRARY_ADVICE: Advice = {
  createTopic: () => 'with the option "topics"',
  setConfig: (name, value) => `set ${name}=${value} in the option "config"`,
  awaitConsumer: () => 'wait until the group is ready before producing',
};

/** With `name`, only the causes about a topic or group whose name contains it. */
type Scope = { readonly name?: string | undefined };

export class FailureCauses {
  private hints: Hints = new Hints();
  private clearedAtMs: number = -Infinity;
  /** By scope, the ids of the findings in the error of the last failed wait. */
  private readonly toldByName: RecentItems<readonly string[]> = new RecentItems(TESTS_MAX);
  /** Returns the running brokers. Their owner sets it. */
  processes: () => readonly ProcessView[] = () => [];

  add(event: ClientEvent): void {
    this.hints.add(event);
  }

  /** Forgets the causes of earlier failures. */
  clear(): void {
    this.hints.clearFindings();
    this.toldByName.clear();
    this.clearedAtMs = nowMs();
  }

  /** Forgets everything, because the cluster's data has been replaced. */
  reset(): void {
    this.hints = new Hints();
    this.clear();
  }

  reportLines({ name = '', newCausesOnly = false }: Scope & ReportOptions): string[] {
    const told = (newCausesOnly && this.toldByName.find(name)) || [];
    const causes = this.find(name, false).filter(({ id }) => !told.includes(id));
    return causeLines(causes, LIBRARY_ADVICE);
  }

  /** Returns the lines for the error of a wait: the causes about its topic or group, and then the others. */
  waitLines({ name = '', topic, group, told = [] }: Scope & CauseQuery): string[] {
    const count = Math.max(1, WAIT_FINDINGS_MAX - told.length);
    const causes = this.find(name, true, topic).filter(({ id }) => !told.includes(id));
    const isOwn = (it: PossibleCause): boolean =>
      (topic !== undefined && it.topic === topic) || (group !== undefined && it.group === group);
    const own = causes.filter(isOwn);
    const others = causes.filter((it) => !isOwn(it));
    // The likeliest cause always gets a line, because it often lies upstream.
    const ownCount = others[0] === causes[0] ? count - 1 : count;
    const chosen = [...own.slice(0, ownCount), ...others].slice(0, count);
    this.toldByName.put(name, [...told, ...chosen.map(({ id }) => id)]);
    return chosen.map((it) => renderCause(it, LIBRARY_ADVICE));
  }

  private find(name: string, isWait: boolean, awaited?: string): PossibleCause[] {
    const nodes = this.processes().flatMap((it) =>
      it.broker === null ? [] : [...localFacts(it.broker, it)],
    );
    const facts = nodes.length === 0 ? null : { nodes, missing: [] };
    return possibleCauses({
      hints: this.hints.findings(facts, awaited),
      facts,
      includesAudit: false,
      isWait,
      awaited,
      agoMsMax: nowMs() - this.clearedAtMs,
      name,
    });
  }
}
