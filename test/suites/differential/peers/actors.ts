/** What the clients of one sequence know on one broker. Each learns from its responses, as a real client would. */
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { ApiName, Messages, ResponseOf } from '../../../simulator/messages.ts';
import type { Message } from '../../../support/tcp-client.ts';
import type { Names } from './names.ts';

type Range = { readonly firstOffset: number; readonly lastOffset: number };

export type Actor = {
  /** The producer id, member id or fetch session id. */
  id: string | number;
  /** The previous member id. */
  oldId: string | number;
  /** The producer epoch, generation, member epoch or fetch session epoch. */
  epoch: number;
  transactionalId: string | null;
  /** The assignor that a classic group has chosen. */
  protocol: string | null;
  assignment: unknown;
  activeTasks: unknown;
  standbyTasks: unknown;
  endpointEpoch: number;
  /** The next epoch of the share session. */
  session: number;
  /** The records that a share consumer has acquired and not acknowledged, by `topicId:partition`. */
  readonly acquired: Map<string, Range[]>;
};

type Learn<A extends ApiName> = (
  actor: Actor,
  response: ResponseOf<A>,
  request: Messages[A][0],
) => void;

export class Actors {
  private readonly names: Names;
  private readonly actors = new Map<string, Actor>();

  constructor(names: Names) {
    this.names = names;
  }

  get(name: string): Actor {
    if (!this.actors.has(name)) this.actors.set(name, this.newActor(name[0]!));
    return this.actors.get(name)!;
  }

  learn(name: string, api: ApiName, response: Message, request: Message): void {
    const actor = this.get(name);
    (LESSONS[api] as Learn<ApiName> | undefined)?.(actor, response as never, request as never);
    if (name.startsWith('P') && actor.id !== -1) this.names.label(actor.id, 'producer');
  }

  private newActor(kind: string): Actor {
    return {
      id: { P: -1, F: 0 }[kind] ?? '',
      oldId: 'former',
      epoch: kind === 'P' || kind === 'M' ? -1 : 1,
      transactionalId: this.names.expand('~tx'),
      protocol: 'range',
      assignment: [],
      activeTasks: [],
      standbyTasks: [],
      endpointEpoch: 0,
      session: 0,
      acquired: new Map(),
    };
  }
}

function setMemberId(actor: Actor, id: string | null): void {
  if (id === null || id === '' || id === actor.id) return;
  actor.oldId = actor.id || actor.oldId;
  actor.id = id;
}

function learnProducer(
  actor: Actor,
  {
    errorCode,
    producerId,
    producerEpoch,
  }: { errorCode: number; producerId: number; producerEpoch: number },
  { transactionalId }: { transactionalId: string | null },
): void {
  if (errorCode === ErrorCode.NONE && producerId >= 0)
    Object.assign(actor, { id: producerId, epoch: producerEpoch, transactionalId });
}

/** Returns whether the heartbeat has succeeded. */
function learnMember(
  actor: Actor,
  response: { errorCode: number; memberId: string | null; memberEpoch: number },
): boolean {
  if (response.errorCode !== ErrorCode.NONE) return false;
  setMemberId(actor, response.memberId);
  if (response.memberEpoch > 0) actor.epoch = response.memberEpoch;
  return true;
}

function learnSession(
  actor: Actor,
  { errorCode }: { errorCode: number },
  request: { shareSessionEpoch: number },
): void {
  if (errorCode === ErrorCode.NONE) actor.session = request.shareSessionEpoch + 1;
  if (
    errorCode === ErrorCode.SHARE_SESSION_NOT_FOUND ||
    errorCode === ErrorCode.INVALID_SHARE_SESSION_EPOCH
  )
    actor.session = 0;
}

const LESSONS: { [A in ApiName]?: Learn<A> } = {
  InitProducerId: learnProducer,
  EndTxn: learnProducer,
  JoinGroup: (actor, { errorCode, memberId, generationId, protocolName }) => {
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.MEMBER_ID_REQUIRED)
      setMemberId(actor, memberId);
    if (errorCode === ErrorCode.NONE)
      Object.assign(actor, { epoch: generationId, protocol: protocolName });
  },
  ConsumerGroupHeartbeat: (actor, response) => {
    if (learnMember(actor, response))
      actor.assignment = response.assignment?.topicPartitions ?? actor.assignment;
  },
  ShareGroupHeartbeat: learnMember,
  StreamsGroupHeartbeat: (actor, response) => {
    if (!learnMember(actor, response)) return;
    actor.activeTasks = response.activeTasks ?? actor.activeTasks;
    actor.standbyTasks = response.standbyTasks ?? actor.standbyTasks;
    actor.endpointEpoch = response.endpointInformationEpoch;
  },
  Fetch: (actor, { errorCode, sessionId }) => {
    if (errorCode !== ErrorCode.NONE || sessionId === 0) return;
    Object.assign(actor, { epoch: sessionId === actor.id ? actor.epoch + 1 : 1, id: sessionId });
  },
  ShareAcknowledge: learnSession,
  ShareFetch: (actor, response, request) => {
    learnSession(actor, response, request);
    for (const { topicId, partitions } of response.responses) {
      for (const { partitionIndex, acquiredRecords } of partitions) {
        const key = `${topicId}:${partitionIndex}`;
        const others = (actor.acquired.get(key) ?? []).filter((old) =>
          acquiredRecords.every(
            (it) => it.lastOffset < old.firstOffset || it.firstOffset > old.lastOffset,
          ),
        );
        actor.acquired.set(key, [...others, ...acquiredRecords]);
      }
    }
  },
};
