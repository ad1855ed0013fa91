/** The help texts of the metadata metrics, by the name that Apache Kafka gives them. */

const APPLIED_OFFSET = 'The offset of the last metadata record that this node has applied.';
const APPLIED_TIMESTAMP = 'The timestamp of the last metadata record that this node has applied.';
const APPLIED_LAG = 'Milliseconds since the last applied metadata record was written.';
const IGNORED_VOTERS =
  '1 if controller.quorum.voters is set, but ignored because the quorum is dynamic.';

export const METADATA_METRIC_HELP: Readonly<Record<string, string>> = {
  ActiveBrokerCount: 'Registered brokers that are neither fenced nor shutting down.',
  ActiveControllerCount: '1 on the active controller, and 0 on the others.',
  BrokerRegistrationState:
    'The state of a broker: 10 fenced, 20 in controlled shutdown, 30 active.',
  ControlledShutdownBrokerCount: 'Brokers in controlled shutdown.',
  CurrentControllerId: 'The node id of the active controller, or -1 if none is known.',
  CurrentMetadataVersion: 'The level of metadata.version that this node has applied.',
  FencedBrokerCount: 'Registered brokers that are fenced, and therefore lead no partition.',
  FinalizedLevel: 'The finalized level of a feature.',
  GlobalPartitionCount: 'Partitions in the cluster.',
  GlobalTopicCount: 'Topics in the cluster.',
  HandleLoadSnapshotCount: 'Metadata snapshots that this node has loaded since startup.',
  IgnoredStaticVoters: IGNORED_VOTERS,
  LastAppliedRecordLagMs: APPLIED_LAG,
  LastAppliedRecordOffset: APPLIED_OFFSET,
  LastAppliedRecordTimestamp: APPLIED_TIMESTAMP,
  LastCommittedRecordOffset:
    'The offset of the last metadata record that the quorum has committed.',
  LatestSnapshotGeneratedAgeMs:
    'Milliseconds since this node wrote a metadata snapshot, or since startup.',
  LatestSnapshotGeneratedBytes: "The size of this node's latest metadata snapshot.",
  MetadataErrorCount: 'Errors in loading or applying metadata since startup.',
  NewActiveControllersCount:
    'Elections of an active controller that this node has seen since startup.',
  OfflinePartitionsCount: 'Partitions without a leader, which clients can neither read nor write.',
  PreferredReplicaImbalanceCount: 'Partitions whose leader is not their first replica.',
  'commit-latency-avg': 'The recent average time to commit metadata records, in milliseconds.',
  'commit-latency-max': 'The recent longest time to commit metadata records, in milliseconds.',
  'current-epoch': 'The epoch of the quorum, which each election increases.',
  'current-leader': "The node id of the quorum's leader, or -1 if none is known.",
  'current-state':
    "Always 1. The label is this node's role in the quorum, such as leader, follower or observer.",
  'current-vote': 'The node for which this node voted in the current epoch, or -1.',
  'election-latency-avg': 'The recent average duration of an election, in milliseconds.',
  'election-latency-max': 'The recent longest duration of an election, in milliseconds.',
  'high-watermark': 'The offset below which the metadata log is committed.',
  'ignored-static-voters': IGNORED_VOTERS,
  'last-applied-record-lag-ms': APPLIED_LAG,
  'last-applied-record-offset': APPLIED_OFFSET,
  'last-applied-record-timestamp': APPLIED_TIMESTAMP,
  'log-end-epoch': "The epoch of the last record in this node's metadata log.",
  'log-end-offset': "The end offset of this node's metadata log.",
  'metadata-apply-error-count': 'Errors in applying metadata to the broker since startup.',
  'metadata-load-error-count': 'Errors in reading the metadata log since startup.',
  'number-of-observers': 'On the leader: nodes that replicate the metadata log without voting.',
  'number-of-voters': 'Voters in the quorum.',
  'uncommitted-voter-change':
    'On the leader: 1 while the addition or removal of a voter is not committed.',
};
