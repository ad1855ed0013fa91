/**
 * The findings of `/health/cluster`. Partitions and fenced brokers come from this node's metadata image, so they need no
 * request and no credentials, and are known on a controller-only node too.
 */
import { effectiveMinIsr } from '../core/controller/topics/topic-rules.ts';
import type { Cause } from '../core/why/explanation.ts';
import type { ClusterFacts, NodeFinding } from '../core/why/node-facts.ts';
import { offlineReason, replicationReason } from '../core/why/partition-reasons.ts';
import { noController, nodeProblems } from '../core/why/why-broker.ts';
import type { PartitionFacts } from '../core/why/why-view.ts';
import type { Parts } from '../parts.ts';
import { electionFacts } from '../replication/leaderless/election-facts.ts';

/** The limit is per cause, so that thousands of offline partitions do not hide another problem. */
const LISTED_PER_CAUSE_MAX = 20;

export type ClusterFindings = { readonly findings: NodeFinding[]; omittedCount: number };

/** Returns whether a cause describes a set-up that may be intended, and so must not fail a health check or raise an alert. */
export function isAdvice(cause: Cause): boolean {
  return cause === 'volumeUnused';
}

export function clusterFindings(node: Parts, facts: ClusterFacts): ClusterFindings {
  const result: ClusterFindings = { findings: [], omittedCount: 0 };
  const countByCause = new Map<Cause, number>();
  const admits = (cause: Cause): boolean => {
    const count = (countByCause.get(cause) ?? 0) + 1;
    countByCause.set(cause, count);
    if (count > LISTED_PER_CAUSE_MAX) result.omittedCount++;
    return count <= LISTED_PER_CAUSE_MAX;
  };
  for (const it of nodeProblems(facts)) if (admits(it.cause)) result.findings.push(it);
  const { nodeId } = node;
  const { missingVote } = node.quorum;
  const isKnown = result.findings.some((it) => it.cause === 'notVoter' && it.nodeId === nodeId);
  if (missingVote !== null && !isKnown) {
    result.findings.push({ nodeId, cause: 'notVoter', sentence: missingVote });
  }
  // A controller-only node asks through a broker, whose silence says nothing about the quorum.
  const isSilent = facts.isQuorumSilent === true && node.config.isBroker;
  if ((isSilent || !node.quorum.hasLiveLeader) && !countByCause.has('noController')) {
    result.findings.unshift(noController(node.nodeId, 'node'));
  }
  const { image, config } = node;
  for (const topic of image.topicsById.values()) {
    let minIsr: number | undefined;
    for (const [partition, state] of topic.partitions.entries()) {
      const { leader, isr, replicas } = state;
      if (leader >= 0 && isr.length === replicas.length) continue;
      minIsr ??= effectiveMinIsr(image, config, topic);
      if (leader >= 0 && isr.length >= minIsr) continue;
      if (!admits(leader < 0 ? 'noLeader' : 'replicasBehind')) continue;
      const known: PartitionFacts = {
        topic: topic.name,
        partition,
        leaderId: leader,
        replicas,
        isr,
        minInsyncReplicas: minIsr,
        maxMessageBytes: -1,
        directoryError: null,
        led: null,
        ...(leader < 0 && { election: electionFacts(image, state) }),
      };
      const { cause, sentence } = offlineReason(known) ?? replicationReason(known)!;
      result.findings.push({ cause, sentence, topic: topic.name });
    }
  }
  return result;
}
