/**
 * Types for the steps (follow-ups) with which a share group handler continues after a coordinator has responded to its
 * internal request. In each step, `client` is the ticket of the client's request.
 */

import type {
  AlterShareGroupOffsetsResponse,
  AlterShareGroupOffsetsResponseTopic,
} from '../../../protocol/generated/alter-share-group-offsets.ts';
import type { DeleteGroupsResponseDeletableGroupResult } from '../../../protocol/generated/delete-groups.ts';
import type {
  DeleteShareGroupOffsetsResponse,
  DeleteShareGroupOffsetsResponseTopic,
} from '../../../protocol/generated/delete-share-group-offsets.ts';
import type { DescribeShareGroupOffsetsResponseTopic } from '../../../protocol/generated/describe-share-group-offsets.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { SharePartitionRef } from '../../core/group/share/share-command.ts';
import type { ShareStateResult } from '../../core/share-state/share-state-coordinator.ts';

export type NamedSharePartition = SharePartitionRef & { readonly topicName: string };

/** A pending AlterShareGroupOffsets request, with the response that it gets on success. */
export type AlteringOffsets = {
  readonly client: number;
  readonly response: AlterShareGroupOffsetsResponse;
};

export type ShareGroupFollowUp =
  | { readonly kind: 'shareGroupHeartbeat'; readonly client: number; readonly groupId: string }
  /** Handles the share coordinator's results of initializing the state of `partitions`. */
  | {
      readonly kind: 'shareStatesInitialized';
      readonly groupId: string;
      readonly partitions: readonly SharePartitionRef[];
      readonly altering: AlteringOffsets | null;
    }
  /** Continues after the group coordinator has recorded which share partitions were initialized. */
  | { readonly kind: 'shareStatesNoted'; readonly altering: AlteringOffsets | null }
  | {
      readonly kind: 'groupStatesDeleted';
      readonly client: number;
      readonly states: readonly (SharePartitionRef & { readonly groupId: string })[];
      readonly results: readonly DeleteGroupsResponseDeletableGroupResult[];
    }
  | {
      readonly kind: 'shareOffsetsAltered';
      readonly client: number;
      readonly groupId: string;
      readonly denied: readonly AlterShareGroupOffsetsResponseTopic[];
    }
  | ShareOffsetsDeletion
  | ShareOffsetsDescription;

type ShareOffsetsDeletion =
  | {
      readonly kind: 'shareOffsetsToDelete';
      readonly client: number;
      readonly groupId: string;
      readonly denied: readonly DeleteShareGroupOffsetsResponseTopic[];
    }
  | {
      readonly kind: 'shareOffsetStatesDeleted';
      readonly client: number;
      readonly groupId: string;
      readonly partitions: readonly NamedSharePartition[];
      /** The results of the request's other topics, which are already final. */
      readonly responses: readonly DeleteShareGroupOffsetsResponseTopic[];
    }
  | {
      readonly kind: 'shareOffsetsForgotten';
      readonly client: number;
      readonly response: DeleteShareGroupOffsetsResponse;
    };

/** The steps of DescribeShareGroupOffsets. `asker` is the internal ticket for one of the requested groups. */
type ShareOffsetsDescription =
  | { readonly kind: 'shareOffsetsDescribed'; readonly client: number }
  | {
      readonly kind: 'shareStatesListed';
      readonly asker: number;
      readonly context: RequestContext;
      readonly groupId: string;
    }
  | ({ readonly kind: 'shareSummaries' } & Summarized)
  | ({
      readonly kind: 'shareEndOffsets';
      readonly summaries: readonly ShareStateResult[];
    } & Summarized);

type Summarized = {
  readonly asker: number;
  readonly groupId: string;
  readonly partitions: readonly NamedSharePartition[];
  readonly others: readonly DescribeShareGroupOffsetsResponseTopic[];
};
