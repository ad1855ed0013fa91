/** Collects the client events of all brokers of a run, and returns the note that `odradek run` prints after a failure. */
import { RecentItems } from '../../base/collections/recent-items.ts';
import { type HintFindings, Hints } from '../../broker/core/hints/hints.ts';
import { causeLines, possibleCauses } from '../../broker/core/hints/possible-causes.ts';
import type { Advice } from '../../broker/core/why/finding.ts';
import type { ClusterFacts } from '../../broker/core/why/node-facts.ts';
import { type PublishedEvent, REGISTRIES } from '../../broker/runtime/client-event-channel.ts';
import type { RunOptions } from './run-broker.ts';

/** The events of several processes may overtake each other, so at least this many wait to be sorted. */
const WAITING_EVENTS = 1000;
/** A Testcontainers suite may start a cluster for each test. Of older ones, only the findings are kept. */
const CLUSTERS_MAX = 20;
const FINDINGS_MAX = 1000;
/** A part of a name that is new in every run: a UUID, a timestamp, or a random word of letters and digits. */
const GENERATED_PART = /\d{6}|(?=[a-f]*\d)[\da-f]{8}|\d[a-z]+\d+[a-z]|[a-z]\d+[a-z]+\d/i;
const TOPIC_NAME = /^[\w.-]{1,249}$/;

export class RunHints {
  private readonly advice: Advice;
  private readonly hasOwnClusters: boolean;
  private readonly includesAudit: boolean;
  private readonly waiting: PublishedEvent[] = [];
  private readonly byCluster: RecentItems<Hints> = new RecentItems(CLUSTERS_MAX);
  private readonly ofRegistries: Hints = new Hints();
  private earlier: HintFindings = new Hints().findings(null);

  constructor({ options, source, audit }: Pick<RunOptions, 'options' | 'source' | 'audit'>) {
    const hasTopicOption = source === undefined && !options['compose'];
    this.hasOwnClusters = source !== undefined;
    this.includesAudit = audit === null;
    // The broker has stopped when the user reads the advice, so no command can show a record.
    this.advice = {
      createTopic: (topic) =>
        hasTopicOption && TOPIC_NAME.test(topic) && !GENERATED_PART.test(topic)
          ? `with --topic ${topic}`
          : null,
      setConfig: (name, value) => `add --override ${name}=${value}`,
    };
  }

  add(event: PublishedEvent): void {
    if (this.waiting.push(event) >= 2 * WAITING_EVENTS) this.apply(WAITING_EVENTS);
  }

  /** `facts` is the state of the run's own broker, or null if it could not be asked. */
  failureNote(facts: ClusterFacts | null): string | null {
    const { hasOwnClusters, includesAudit } = this;
    const hints = this.findings(hasOwnClusters ? null : facts);
    const causes = possibleCauses({
      hints,
      facts,
      includesAudit,
      isOfOtherCluster: hasOwnClusters,
    });
    const lines = causeLines(causes, this.advice);
    return lines.length === 0
      ? null
      : ['odradek: the command failed. Possible causes:', ...lines].join('\n  ');
  }

  private findings(facts: ClusterFacts | null): HintFindings {
    this.apply(this.waiting.length);
    const ofClusters = [...this.byCluster.values()].map((it) => it.findings(facts));
    const { registryRefusals } = this.ofRegistries.findings(null);
    return { ...ofClusters.reduce(merge, this.earlier), registryRefusals };
  }

  private apply(count: number): void {
    this.waiting.sort((a, b) => a.atMicros - b.atMicros);
    for (const { cluster, clientEvent } of this.waiting.splice(0, count)) {
      if (cluster === REGISTRIES) {
        this.ofRegistries.add(clientEvent);
        continue;
      }
      const hints = this.byCluster.find(cluster) ?? new Hints();
      const evicted = this.byCluster.put(cluster, hints);
      if (evicted !== undefined) this.earlier = merge(this.earlier, evicted.findings(null));
      hints.add(clientEvent);
    }
  }
}

function merge(earlier: HintFindings, later: HintFindings): HintFindings {
  const both = <Item>(first: readonly Item[], second: readonly Item[]): Item[] => [
    ...first.slice(-FINDINGS_MAX),
    ...second,
  ];
  return {
    ...later,
    errors: both(earlier.errors, later.errors),
    skips: both(earlier.skips, later.skips),
    lateMembers: both(earlier.lateMembers, later.lateMembers),
    misspellings: both(earlier.misspellings, later.misspellings),
    deadLetters: both(earlier.deadLetters, later.deadLetters),
    aborts: both(earlier.aborts, later.aborts),
    timeouts: both(earlier.timeouts, later.timeouts),
    uncommitted: both(earlier.uncommitted, later.uncommitted),
  };
}
