/**
 * Tracks the creation of Kafka Streams internal topics, which starts when a member's heartbeat finds them missing
 * (DefaultAutoTopicCreationManager.createStreamsInternalTopics). Each topic has at most one request in flight. After a
 * failure the topic is not requested again for a while, and members get the reason.
 */
import type { CreateTopicsResponse } from '../../../protocol/generated/create-topics.ts';
import type { NodeView } from '../../node/node-view.ts';

/** The size of the failure cache, as in Kafka. */
const FAILURES_MAX = 1000;

type Failure = { readonly message: string; readonly endMs: number };

export class StreamsTopics {
  private readonly node: NodeView;
  private readonly inFlight: Set<string>;
  /** The failures by topic, oldest first. */
  private readonly failureByTopic: Map<string, Failure>;

  constructor(node: NodeView) {
    this.node = node;
    this.inFlight = new Set();
    this.failureByTopic = new Map();
  }

  /**
   * Returns the topics to create now, and marks them as in flight. Topics that are already in flight or have failed
   * recently are left out. The caller must pass the CreateTopics result to `onCreateTopicsResponse`.
   */
  take<Topic extends { readonly name: string }>(topics: readonly Topic[]): readonly Topic[] {
    const taken = topics.filter(
      ({ name }) => !this.inFlight.has(name) && this.findFailure(name) === null,
    );
    for (const { name } of taken) this.inFlight.add(name);
    return taken;
  }

  /** Records the result of CreateTopics. `response` is null if the controller did not respond. */
  onCreateTopicsResponse(
    names: readonly string[],
    response: CreateTopicsResponse | null,
    retryDelayMs: number,
  ): void {
    for (const name of names) this.inFlight.delete(name);
    const endMs = this.node.nowMs + retryDelayMs;
    if (response === null) {
      for (const name of names)
        this.noteFailure(name, 'the controller did not respond in time', endMs);
      return;
    }
    for (const { name, errorCode, errorMessage } of response.topics) {
      if (errorCode === 0) continue;
      this.noteFailure(name, errorMessage || `error ${errorCode}`, endMs);
    }
  }

  findFailure(name: string): string | null {
    const failure = this.failureByTopic.get(name);
    return failure !== undefined && failure.endMs > this.node.nowMs ? failure.message : null;
  }

  private noteFailure(name: string, message: string, endMs: number): void {
    this.failureByTopic.delete(name);
    this.failureByTopic.set(name, { message, endMs });
    for (const [oldest, failure] of this.failureByTopic) {
      const isOver = failure.endMs <= this.node.nowMs;
      if (!isOver && this.failureByTopic.size <= FAILURES_MAX) return;
      this.failureByTopic.delete(oldest);
    }
  }
}
