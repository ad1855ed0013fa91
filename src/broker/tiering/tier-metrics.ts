/** The metrics of tiered storage, under the names that Apache Kafka gives them in BrokerTopicMetrics. */
import { SegmentState } from '../core/tiering/segment-event.ts';
import type { Log } from '../log/log.ts';
import type { Segment } from '../log/segments/segment.ts';
import type { RemoteLog } from './remote-log.ts';
import type { TierMetric } from './remote-tier.ts';

const COUNTERS = {
  copyRequests: ['remotecopyrequests_total', 'Segment uploads that were started.'],
  copyErrors: ['remotecopyerrors_total', 'Failed steps of segment uploads.'],
  copyBytes: ['remotecopybytes_total', 'Bytes of uploaded segments.'],
  fetchRequests: ['remotefetchrequests_total', 'Reads from the object store.'],
  fetchErrors: ['remotefetcherrors_total', 'Reads from the object store that failed.'],
  fetchBytes: ['remotefetchbytes_total', 'Bytes read from the object store.'],
  deleteRequests: ['remotedeleterequests_total', 'Deletions of remote segments that were started.'],
  deleteErrors: ['remotedeleteerrors_total', 'Failed steps of deleting remote segments.'],
  bootstraps: [
    'buildremotelogauxstaterequests_total',
    'Attempts of a follower to start after the remote records.',
  ],
  bootstrapErrors: [
    'buildremotelogauxstateerrors_total',
    'Failed attempts of a follower to start after the remote records.',
  ],
} as const;

type Gauge = readonly [
  name: string,
  help: string,
  sizesOf: (remote: RemoteLog, log: Log) => number[],
  unit: 'bytes' | 'count',
];

const GAUGES: readonly Gauge[] = [
  ['remotecopylagbytes', 'Bytes of closed segments that are not uploaded yet.', copyLag, 'bytes'],
  ['remotecopylagsegments', 'Closed segments that are not uploaded yet.', copyLag, 'count'],
  [
    'remotedeletelagbytes',
    'Bytes of remote segments that wait for their deletion.',
    deleteLag,
    'bytes',
  ],
  ['remotedeletelagsegments', 'Remote segments that wait for their deletion.', deleteLag, 'count'],
  ['remotelogsizebytes', 'Bytes of the segments in the remote tier.', stored, 'bytes'],
  ['remotelogmetadatacount', 'Segments in the remote tier.', stored, 'count'],
];

export class TierCounters {
  private readonly counters = new Map(
    Object.entries(COUNTERS).map(([key, [name, help]]) => {
      return [key, { name, help, total: 0, byTopic: new Map<string, number>() }];
    }),
  );

  add(key: keyof typeof COUNTERS, { owner }: RemoteLog, amount: number): void {
    const counter = this.counters.get(key)!;
    counter.total += amount;
    counter.byTopic.set(owner.name, (counter.byTopic.get(owner.name) ?? 0) + amount);
  }

  forgetTopic(topic: string): void {
    for (const { byTopic } of this.counters.values()) byTopic.delete(topic);
  }

  /** Returns the counters, and the gauges of the partitions that this broker leads. */
  metrics(led: readonly RemoteLog[]): TierMetric[] {
    const gauges = GAUGES.map(([name, help, sizesOf, unit]) => {
      const gauge = { name, help, total: 0, byTopic: new Map<string, number>() };
      for (const remote of led) {
        const sizes = sizesOf(remote, remote.log!);
        const value = unit === 'count' ? sizes.length : sizes.reduce((sum, size) => sum + size, 0);
        gauge.total += value;
        gauge.byTopic.set(remote.owner.name, (gauge.byTopic.get(remote.owner.name) ?? 0) + value);
      }
      return gauge;
    });
    return [...this.counters.values(), ...gauges];
  }
}

/** Returns the segments with records that are not uploaded. The last one is the active segment. */
export function localOnlySegments(log: Log): readonly Segment[] {
  return log.segments.between(Math.max(log.uploadedEndOffset, log.localLogStartOffset), Infinity);
}

function copyLag(_: RemoteLog, log: Log): number[] {
  const closed = log.config.remoteLogCopyDisable ? [] : localOnlySegments(log).slice(0, -1);
  return closed.map(({ sizeBytes }) => sizeBytes);
}

function deleteLag({ segments }: RemoteLog, { logStartOffset }: Log): number[] {
  return [...segments.all()]
    .filter(
      ({ state, endOffset }) =>
        state === SegmentState.DELETE_STARTED || endOffset <= logStartOffset,
    )
    .map(({ sizeBytes }) => sizeBytes);
}

function stored({ segments }: RemoteLog): number[] {
  return [...segments.all()]
    .filter(({ state }) => state !== SegmentState.COPY_STARTED)
    .map(({ sizeBytes }) => sizeBytes);
}
