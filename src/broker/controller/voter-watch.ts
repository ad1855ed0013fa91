/**
 * Raises a finding on the quorum's leader for each voter that does not count towards the majority. It needs no timer,
 * because the fetches of the other voters keep the leader ticking.
 */
import { VOTER_SILENCE_MS, type VoterFinding, voterFindings } from '../core/why/voter-findings.ts';
import type { NodeView } from '../node/node-view.ts';
import type { QuorumHost } from '../quorum/quorum-host.ts';

const CHECK_INTERVAL_MS = 500;

export class VoterWatch {
  private readonly node: NodeView;
  private readonly quorum: QuorumHost;
  private leadingEpoch = -1;
  private checkAtMs = Infinity;
  private raised: readonly VoterFinding[] = [];

  constructor(node: NodeView, quorum: QuorumHost) {
    this.node = node;
    this.quorum = quorum;
  }

  advance(nowMs: number): void {
    const { leadingEpoch } = this.quorum;
    if (leadingEpoch !== this.leadingEpoch) {
      this.leadingEpoch = leadingEpoch;
      // The voters need time to find a new leader.
      this.checkAtMs = leadingEpoch < 0 ? Infinity : nowMs + VOTER_SILENCE_MS;
      this.report([]);
    } else if (nowMs >= this.checkAtMs) {
      this.checkAtMs = nowMs + CHECK_INTERVAL_MS;
      this.report(voterFindings(this.quorum.describe().partition));
    }
  }

  private report(current: readonly VoterFinding[]): void {
    const { findings } = this.node;
    for (const { nodeId, cause } of this.raised) {
      const lasts = current.some((it) => it.nodeId === nodeId && it.cause === cause);
      if (!lasts) findings.clear(`watched voter ${nodeId}`, cause);
    }
    for (const it of current) findings.raise(`watched voter ${it.nodeId}`, it);
    this.raised = current;
  }
}
