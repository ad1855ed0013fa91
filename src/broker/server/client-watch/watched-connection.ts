/** What `ClientWatch` remembers about one connection. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { clientKindOf, ownClientIdOf } from '../../../protocol/client-kind.ts';
import type { JoinGroupRequest } from '../../../protocol/generated/join-group.ts';
import {
  type ClientLibrary,
  findJoiningLibrary,
  findUnnamedLibrary,
  libraryNamed,
} from '../../../protocol/libraries/known-clients.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import {
  type DeadLetterEvent,
  ENTRIES_MAX,
  type PartitionOffset,
  type Sender,
} from '../../core/hints/client-events.ts';
import type { Partition } from '../../replication/partition.ts';

type PendingDeadLetter = {
  readonly ticket: number;
  readonly topicId: string;
  readonly event: DeadLetterEvent;
};

export class WatchedConnection {
  private readonly connection: string;
  clientId: string = '';
  library: ClientLibrary | null = null;
  principal: string = '';
  /** False for Odradek's own clients, such as the test helpers. Only the topics and records that they create count. */
  isApplication: boolean = true;
  /** The group in the pending request. A connection has one request in flight, or several Produce requests. */
  group: string | null = null;
  /** Receives the response to the pending request. */
  onResponse: ((response: never) => void) | null = null;
  /** The ticket of the last response that fault injection has changed. */
  faultyTicket: number = 0;
  /** Whether it has fetched, named a group, or declined the creation of a topic, as librdkafka's consumer does. */
  isOfConsumer: boolean = false;
  /** The connection's latest error, and when it has first received that one. */
  failingSince: { readonly key: string; readonly atMs: number } | null = null;
  /** The last reported error, until a success has been reported. */
  lastError: { readonly key: string; readonly atMs: number } | null = null;
  /** Whether its last Metadata request makes the broker create missing topics. */
  mayCreateTopics: boolean = false;
  hasHadMetadata: boolean = false;
  /** By API key, the broker's count of errors and the time when a success was last reported. */
  readonly successes: ({ errorCount: number; atMs: number } | undefined)[] = [];
  /** For each partition that the connection has written to, whether that may hold dead letters. */
  readonly written: WeakMap<Partition, boolean> = new WeakMap();
  /** The dead letters whose Produce request has no response yet. */
  deadLetters: PendingDeadLetter[] = [];
  /** The transactional id in the latest request. */
  transactionalId: string | undefined = undefined;
  /** Whether its last InitProducerId request had 0 as the producer id and as the epoch. */
  hasZeroProducerId: boolean = false;
  readonly listenerName: string;
  readonly writtenTopics: RecentItems<string> = new RecentItems(ENTRIES_MAX);
  /** The lowest offset that the connection has fetched from each partition. */
  readonly fetched: WeakMap<Partition, number> = new WeakMap();
  /** The offsets that the connection is receiving from each partition. */
  readonly received: Map<Partition, PartitionOffset & { endOffset: number; wallMs: number }> =
    new Map();
  /** The size of `received` at which its deleted partitions are removed. */
  receivedCountMax: number = 0;
  /** The groups in which the connection belongs to a member. */
  readonly memberships: Set<string> = new Set();
  /** The share group for which the connection has last acquired records. */
  acquiredFor: string | null = null;

  constructor(nodeId: number, context: RequestContext, request: object) {
    this.connection = `${nodeId}/${context.requester.connectionId}`;
    this.listenerName = context.requester.listenerName;
    this.identify(context, request);
  }

  get sender(): Sender {
    return { clientId: this.clientId, connection: this.connection, library: this.library };
  }

  identify(context: RequestContext, request: object): void {
    const { apiKey, apiVersion, requester } = context;
    const { clientSoftwareName: name = requester.clientSoftwareName } = request as Partial<
      typeof requester
    >;
    this.clientId = context.clientId ?? '';
    this.isApplication = clientKindOf(ownClientIdOf(context, request)) === 'application';
    if (name !== '') this.library = libraryNamed(name);
    else if (apiKey === ApiKey.JoinGroup)
      this.library ??= findJoiningLibrary((request as JoinGroupRequest).protocols);
    else if (apiKey === ApiKey.ApiVersions)
      this.library ??= libraryNamed(this.clientId) ?? findUnnamedLibrary(apiVersion, this.clientId);
  }
}
