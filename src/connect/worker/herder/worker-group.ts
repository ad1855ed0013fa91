/**
 * The group in which workers share tasks. It has the protocol type `connect`, like a group of Java workers, but a
 * protocol of its own, so the broker refuses a mixed group. A Java leader assigns connectors without asking which
 * worker has their plug-in.
 */
import { UserError } from '../../../base/user-error.ts';
import { Client, type ClientOptions } from '../../../client/client.ts';
import { GroupSession, type GroupSessionOptions } from '../../../client/group/group-session.ts';
import { KafkaError } from '../../../client/kafka-error.ts';
import { clearInterval, nowMs, setInterval } from '../../../platform/real-time.ts';
import { waitAtMost } from '../../../platform/timers.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { GroupAssignment, Member, Subscription } from '../../core/assignment.ts';
import type { DistributedMode } from '../settings/worker-settings.ts';

export type GroupParticipant = {
  /** Reads the config store, stops the tasks that must stop, and returns the metadata for JoinGroup. */
  prepare(): Promise<Subscription>;
  /** Called on the leader. */
  assign(members: readonly Member[], leaderId: string): Promise<GroupAssignment>;
  /** The group may have given this worker's tasks to others. It can be called several times. */
  onLost(): void;
};

export type JoinResult = {
  readonly assignment: GroupAssignment;
  readonly memberId: string;
  readonly generation: number;
};

export type WorkerGroup = {
  join(): Promise<JoinResult>;
  /** Resolves when the worker must join again. */
  untilRebalance(): Promise<void>;
  /** Ends the wait of `untilRebalance`. */
  requestRebalance(): void;
  /** Forgets the membership, because the cluster has been replaced. */
  reset(): void;
  leave(): Promise<void>;
};

/** The group of a standalone worker. */
export class SingleWorkerGroup implements WorkerGroup {
  private readonly participant: GroupParticipant;
  private generation = 0;
  private wake: () => void = () => {};

  constructor(participant: GroupParticipant) {
    this.participant = participant;
  }

  async join(): Promise<JoinResult> {
    const memberId = 'standalone';
    const member = { ...(await this.participant.prepare()), memberId };
    const assignment = await this.participant.assign([member], memberId);
    return { assignment, memberId, generation: ++this.generation };
  }

  untilRebalance(): Promise<void> {
    return new Promise((resolve) => {
      this.wake = resolve;
    });
  }

  requestRebalance(): void {
    this.wake();
  }

  reset(): void {
    this.wake();
  }

  async leave(): Promise<void> {
    this.wake();
  }
}

const LEAVE_TIMEOUT_MS = 2000;

export class KafkaWorkerGroup implements WorkerGroup {
  private readonly mode: DistributedMode;
  private readonly clientOptions: ClientOptions;
  /** Not shared: a JoinGroup request waits for the other members, and blocks its connection meanwhile. */
  private readonly client: Client;
  private readonly participant: GroupParticipant;
  private readonly sessionOptions: GroupSessionOptions;
  private readonly session: GroupSession;
  /** When the rebalance began that has not succeeded yet. Null while the group is stable. */
  private rebalanceStartMs: number | null = null;

  constructor(mode: DistributedMode, client: ClientOptions, participant: GroupParticipant) {
    const { groupId, sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs } = mode;
    this.mode = mode;
    this.clientOptions = client;
    this.client = new Client(client);
    this.participant = participant;
    let metadata: Buffer = Buffer.alloc(0);
    this.sessionOptions = {
      groupId,
      sessionTimeoutMs,
      heartbeatIntervalMs,
      rebalanceTimeoutMs,
      protocol: {
        type: 'connect',
        name: 'odradek',
        prepare: async () => {
          this.checkSession();
          metadata = encode(await participant.prepare());
        },
        metadata: () => metadata,
        assign: async ({ members, leader }) => {
          const subscribed = members.map(({ memberId, metadata: bytes }) => {
            return { ...decode<Subscription>(bytes), memberId };
          });
          const assignment = encode(await participant.assign(subscribed, leader));
          return members.map(({ memberId }) => ({ memberId, assignment }));
        },
      },
    };
    this.session = new GroupSession(this.client, this.sessionOptions);
  }

  /** @throws {UserError} If the group has members of another kind. */
  async join(): Promise<JoinResult> {
    const { session, mode } = this;
    const startMs = this.rebalanceStartMs ?? nowMs();
    this.rebalanceStartMs = startMs;
    // `prepare` can wait for an unavailable cluster for longer than the session lasts.
    const watchdog = setInterval(() => this.checkSession(), mode.heartbeatIntervalMs);
    try {
      const assignment = decode<GroupAssignment>(await session.join());
      this.rebalanceStartMs = null;
      return { assignment, memberId: session.memberId, generation: session.generationId };
    } catch (error) {
      if (nowMs() - startMs > mode.sessionTimeoutMs) this.participant.onLost();
      const isMixed =
        error instanceof KafkaError && error.code === ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
      throw isMixed ? mixedGroupError(mode.groupId, error) : error;
    } finally {
      clearInterval(watchdog);
    }
  }

  untilRebalance(): Promise<void> {
    return this.session.untilLost();
  }

  requestRebalance(): void {
    this.session.requestRejoin();
  }

  reset(): void {
    this.session.reconnect();
  }

  async leave(): Promise<void> {
    this.session.stopHeartbeats();
    this.session.reconnect();
    await this.client.close();
    // LeaveGroup needs a connection of its own, because it would wait behind a pending JoinGroup.
    const client = new Client(this.clientOptions);
    const leaving = new GroupSession(client, this.sessionOptions);
    leaving.memberId = this.session.memberId;
    try {
      await waitAtMost(leaving.leave('the worker is shutting down'), LEAVE_TIMEOUT_MS);
    } catch {
      // The coordinator removes the member after the session timeout.
    } finally {
      await client.close();
    }
  }

  private checkSession(): void {
    if (this.session.isLost) this.participant.onLost();
  }
}

function mixedGroupError(groupId: string, cause: Error): UserError {
  return new UserError(
    `cannot join the group ${groupId}: it has members that are not Odradek workers, probably Apache Kafka's Java ` +
      'workers. The two kinds cannot share a group. To take over their connectors, stop all of them first; a worker ' +
      'that was killed stays a member until its session.timeout.ms has passed. To run beside them, use another ' +
      'group.id and other config, offset and status topics.',
    { cause },
  );
}

function encode(message: Subscription | GroupAssignment): Buffer {
  return Buffer.from(JSON.stringify(message));
}

function decode<Message>(bytes: Buffer): Message {
  return JSON.parse(bytes.toString()) as Message;
}
