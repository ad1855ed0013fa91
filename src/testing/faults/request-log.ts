/** The log of client requests, in a bounded ring buffer. Requests are decoded lazily, when they are listed. */
import { getOrMake } from '../../base/collections/maps.ts';
import { RingQueue } from '../../base/collections/ring-queue.ts';
import type { Requester } from '../../broker/connections/request-context.ts';
import type { QueuedResponse } from '../../broker/node/response-queue.ts';
import type { RecordedRequest } from '../../broker/recorder/unreplayed-requests.ts';
import type { TakenRequest } from '../../broker/server/fault-port.ts';
import type { Api } from '../../protocol/api.ts';
import { ApiKey, requestHeaderVersion } from '../../protocol/api-keys.ts';
import { isBookkeeping, isClientRequest, ownClientIdOf } from '../../protocol/client-kind.ts';
import { errorName } from '../../protocol/error-codes.ts';
import { readRequestHeader } from '../../protocol/generated/headers.ts';
import type { ProduceRequest } from '../../protocol/generated/produce.ts';
import {
  batchSizeBytes,
  compressionType,
  hasWholeBatch,
  recordCount,
} from '../../protocol/records/record-batch.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import { type ErrorLocation, errorLocations, errorsAt } from './error-location.ts';
import { shapesOf } from './fault-options.ts';
import { type Fields, type ResourceIds, resourceIdsIn, type TopicNames } from './resource-ids.ts';
import type { ErrorName, SentRequest } from './types.ts';

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

const COUNT_MAX = 1000;
const BYTES_MAX = 4 * 1024 * 1024;
const EMPTY_FRAME: Buffer = Buffer.alloc(0);

export type LoggedRequest = {
  readonly api: Api<object, object>;
  readonly version: number;
  readonly clientId: string | null;
  readonly requester: Pick<Requester, 'clientSoftwareName' | 'clientSoftwareVersion'>;
  readonly principal: string;
  readonly broker: number;
  readonly timestamp: number;
  readonly topicNames: TopicNames;
  /**
   * The raw request. Empty for Produce, whose records would fill the ring buffer: `produce` holds a summary instead.
   */
  readonly frame: Buffer;
  readonly produce: Produced | null;
  /** The error codes in the response. Null if there is no response yet, or if it came from another node. */
  errorCodes: readonly number[] | null;
};

/** `isCommit` is the outcome that an EndTxn request asks for. */
export type ReportedRequest = SentRequest & { readonly isCommit?: boolean };

type Produced = Pick<SentRequest, 'acks' | 'codec' | 'recordCount'> & { readonly fields: Fields };

/** The most recent requests, bounded in number and size. */
class RecentRequests {
  private readonly ring: RingQueue<LoggedRequest> = new RingQueue();
  private sizeBytes = 0;

  add(kept: LoggedRequest): void {
    this.ring.push(kept);
    this.sizeBytes += kept.frame.length;
    // The newest request is always kept, however large it is.
    while (this.ring.size > COUNT_MAX || (this.sizeBytes > BYTES_MAX && this.ring.size > 1)) {
      this.sizeBytes -= this.ring.shift()!.frame.length;
    }
  }

  clear(): void {
    this.sizeBytes = 0;
    while (this.ring.shift() !== undefined);
  }

  list<Listed>(apiKey: number | undefined, convert: (kept: LoggedRequest) => Listed): Listed[] {
    const found: Listed[] = [];
    for (let i = 0; i < this.ring.size; i++) {
      const kept = this.ring.at(i)!;
      if (apiKey === undefined || kept.api.key === apiKey) found.push(convert(kept));
    }
    return found;
  }
}

export class RequestLog {
  private readonly all: RecentRequests = new RecentRequests();
  /** The requests for failure reports. They have their own bound, so that the polling of services cannot displace them. */
  private readonly reported: RecentRequests = new RecentRequests();
  /** Caches the locations of the error code fields in responses, by API key and version. */
  private readonly errorPlaces: Map<string, readonly ErrorLocation[]> = new Map();
  /** The entry of each connection's latest Fetch, which also stands for its repeats. */
  private readonly lastFetches: WeakMap<Requester, LoggedRequest> = new WeakMap();

  /**
   * Logs a request. Returns null if it comes from a broker, the test helpers or the console. `isNamed` returns whether a
   * fault names the request, which puts a service's bookkeeping into failure reports.
   */
  recordRequest(
    { node, api, context, request, frame, isRepeat }: TakenRequest,
    isNamed: () => boolean,
  ): LoggedRequest | null {
    const { requester, clientId, apiVersion: version } = context;
    const ownId = ownClientIdOf(context, request);
    if (!isClientRequest(ownId)) return null;
    const repeated = isRepeat ? this.lastFetches.get(requester) : undefined;
    if (repeated !== undefined) {
      repeated.errorCodes = null;
      return repeated;
    }
    const isProduce = api.key === ApiKey.Produce;
    const { image } = node;
    const kept: LoggedRequest = {
      api,
      version,
      clientId,
      requester,
      principal: requester.principal,
      broker: node.nodeId,
      timestamp: node.wallMs,
      topicNames: (topicId) => image.topicsById.get(topicId)?.name,
      frame: isProduce ? EMPTY_FRAME : Buffer.from(frame),
      produce: isProduce ? produced(request as ProduceRequest) : null,
      errorCodes: null,
    };
    if (api.key === ApiKey.Fetch) this.lastFetches.set(requester, kept);
    return this.add(kept, !isBookkeeping(ownId) || isNamed());
  }

  /** Logs a request of a recording that no broker has replayed. Only a broker knows the sender, and the topic of an id. */
  recordUnreplayed(
    { api, version, clientId, request, frame, wallMs }: RecordedRequest,
    broker: number,
  ): void {
    if (!isClientRequest(clientId)) return;
    const isProduce = api.key === ApiKey.Produce;
    const kept: LoggedRequest = {
      api,
      version,
      clientId,
      requester: { clientSoftwareName: '', clientSoftwareVersion: '' },
      principal: '',
      broker,
      timestamp: wallMs,
      topicNames: () => undefined,
      frame: isProduce ? EMPTY_FRAME : Buffer.from(frame),
      produce: isProduce ? produced(request as ProduceRequest) : null,
      errorCodes: null,
    };
    this.add(kept, !isBookkeeping(clientId));
  }

  private add(kept: LoggedRequest, isReported: boolean): LoggedRequest {
    this.all.add(kept);
    if (isReported) this.reported.add(kept);
    return kept;
  }

  /** Logs the error codes of a response. Forwarded responses from another node are not decoded. */
  recordResponse(kept: LoggedRequest, { kind, response }: QueuedResponse): void {
    if (kind !== 'response') return;
    const key = `${kept.api.key}/${kept.version}`;
    const places = getOrMake(this.errorPlaces, key, () =>
      errorLocations(shapesOf(kept.api.key).response, kept.version),
    );
    kept.errorCodes = errorsAt(places, response as Fields);
  }

  clear(): void {
    this.all.clear();
    this.reported.clear();
  }

  /** Returns the matching requests in arrival order. */
  list(apiKey: number | undefined, isWanted: (request: SentRequest) => boolean): SentRequest[] {
    return this.all.list(apiKey, describe).filter(isWanted);
  }

  /** Returns the requests that explain a failed test, in arrival order: all but the bookkeeping that no fault has named. */
  listReported(): ReportedRequest[] {
    return this.reported.list(undefined, describeForReport);
  }
}

function describe(kept: LoggedRequest): SentRequest {
  const { api, version, clientId, requester, principal, broker, timestamp, produce } = kept;
  const { errorCodes } = kept;
  const { clientSoftwareName, clientSoftwareVersion } = requester;
  const fields = produce?.fields ?? decode(kept);
  const named = [...resourceIdsIn(shapesOf(api.key).request, fields, version)];
  const transactionalId = named.find((it) => it.transactionalId)?.transactionalId ?? null;
  const groups = named.flatMap(({ group }) => (typeof group === 'string' ? [group] : []));
  return {
    api: api.name,
    version,
    clientId,
    software: `${clientSoftwareName} ${clientSoftwareVersion}`.trim(),
    principal,
    broker,
    timestamp,
    topics: topicsOf(named, kept.topicNames),
    groups: [...new Set(groups)],
    transactionalId: transactionalId as string | null,
    ...(errorCodes === null ? {} : { errors: errorCodes.map((it) => errorName(it) as ErrorName) }),
    ...(produce === null
      ? {}
      : { acks: produce.acks!, codec: produce.codec!, recordCount: produce.recordCount! }),
  };
}

function describeForReport(kept: LoggedRequest): ReportedRequest {
  if (kept.api.key !== ApiKey.EndTxn) return describe(kept);
  return { ...describe(kept), isCommit: decode(kept)['committed'] === true };
}

function decode({ api, version, frame }: LoggedRequest): Fields {
  const reader = new WireReader(frame);
  readRequestHeader(reader, requestHeaderVersion(api.key, version));
  return api.read(reader, version) as Fields;
}

function topicsOf(named: readonly ResourceIds[], topicNames: TopicNames): SentRequest['topics'] {
  const partitionsByTopic = new Map<string, Set<number>>();
  for (const { topic, topicId, partition } of named) {
    const name = topic || (topicId && (topicNames(String(topicId)) ?? topicId));
    if (!name) continue;
    const partitions = getOrMake(partitionsByTopic, String(name), () => new Set());
    if (typeof partition === 'number') partitions.add(partition);
  }
  return [...partitionsByTopic].map(([topic, partitions]) => ({
    topic,
    partitions: [...partitions],
  }));
}

/** Summarizes a Produce request without keeping its records. */
function produced({ transactionalId, acks, topicData }: ProduceRequest): Produced {
  let codec = 0;
  let count = 0;
  const topics = topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionData: partitionData.map(({ index, records }) => {
      let at = 0;
      while (records !== null && hasWholeBatch(records, at, records.length)) {
        codec = Math.max(codec, compressionType(records, at));
        count += recordCount(records, at);
        at += batchSizeBytes(records, at);
      }
      return { index };
    }),
  }));
  return {
    acks,
    codec: CODECS[codec] ?? 'none',
    recordCount: count,
    fields: { transactionalId, topicData: topics },
  };
}
