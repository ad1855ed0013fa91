/** Collects the client events of all brokers of a run, and returns the hints that `odradek run` prints after the command. */
import { RecentItems } from '../../base/collections/recent-items.ts';
import type { ErrorEvent } from '../../broker/core/hints/client-events.ts';
import { type Advice, failureLines, successLines } from '../../broker/core/hints/hint-lines.ts';
import { type HintFindings, Hints } from '../../broker/core/hints/hints.ts';
import { formatName } from '../../broker/core/why/formatting.ts';
import type { PublishedEvent } from '../../broker/runtime/client-event-channel.ts';
import { errorName } from '../../protocol/error-codes.ts';
import type { RunOptions } from './run-broker.ts';

/** The events of several processes may overtake each other, so at least this many wait to be sorted. */
const WAITING_EVENTS = 1000;
/** A Testcontainers suite may start a cluster for each test. Of older ones, only the findings are kept. */
const CLUSTERS_MAX = 20;
const FINDINGS_MAX = 1000;

export class RunHints {
  private readonly advice: Advice;
  private readonly waiting: PublishedEvent[] = [];
  private readonly byCluster: RecentItems<Hints> = new RecentItems(CLUSTERS_MAX);
  private earlier: HintFindings = new Hints().findings();

  constructor({ options, source }: Pick<RunOptions, 'options' | 'source'>) {
    const hasTopicOption = source === undefined && !options['compose'];
    this.advice = {
      createTopic: (topic) => (hasTopicOption ? `with --topic ${formatName(topic)}` : null),
      setConfig: (name, value) => `add --override ${name}=${value}`,
      awaitConsumer: (firstFetch) => `produce after ${firstFetch}`,
    };
  }

  add(event: PublishedEvent): void {
    if (this.waiting.push(event) >= 2 * WAITING_EVENTS) this.apply(WAITING_EVENTS);
  }

  successLines(): string[] {
    return successLines(this.findings(), this.advice);
  }

  /** Omits the errors that one of the lines of `odradek why` explains. */
  failureLines(whyLines: readonly string[]): string[] {
    const isReported = (error: ErrorEvent): boolean => whyLines.some((it) => explains(it, error));
    return failureLines(this.findings(), this.advice, { isReported });
  }

  private findings(): HintFindings {
    this.apply(this.waiting.length);
    return [...this.byCluster.values()].reduce(withFindingsOf, this.earlier);
  }

  private apply(count: number): void {
    this.waiting.sort((a, b) => a.atMicros - b.atMicros);
    for (const { cluster, clientEvent } of this.waiting.splice(0, count)) {
      const hints = this.byCluster.find(cluster) ?? new Hints();
      const evicted = this.byCluster.put(cluster, hints);
      if (evicted !== undefined) this.earlier = withFindingsOf(this.earlier, evicted);
      hints.add(clientEvent);
    }
  }
}

function withFindingsOf(earlier: HintFindings, hints: Hints): HintFindings {
  const later = hints.findings();
  return {
    lenientCalls: [...earlier.lenientCalls, ...later.lenientCalls].slice(-FINDINGS_MAX),
    errors: [...earlier.errors, ...later.errors].slice(-FINDINGS_MAX),
    skips: [...earlier.skips, ...later.skips].slice(-FINDINGS_MAX),
    lateMembers: [...earlier.lateMembers, ...later.lateMembers].slice(-FINDINGS_MAX),
  };
}

function explains(line: string, { clientId, errorCode, topic, group }: ErrorEvent): boolean {
  const name = errorName(errorCode);
  if (clientId !== '' && !line.startsWith(formatName(clientId))) return false;
  if (name === 'SASL_AUTHENTICATION_FAILED') return line.includes('was rejected by listener');
  if (name.endsWith('AUTHORIZATION_FAILED'))
    return line.includes('is not authorized') && line.includes(topic ?? group ?? '');
  return line.includes(`[${name}]`) && line.includes(topic ?? '');
}
