/**
 * `odradek/testing`: brokers with helpers for tests, such as test data, fault injection, snapshots and virtual time.
 */

export { ConfigError } from '../protocol/config/config-value.ts';
export type { AuditAccess } from './audit/audit-access.ts';
export type {
  ConnectAccess,
  ConnectConfig,
  ConnectorStatus,
  ConnectState,
  TestConnectOptions,
  TestConnector,
} from './connect/connect-types.ts';
export { FaultError } from './faults/fault-fields.ts';
export type {
  ErrorName,
  Fault,
  FaultOptions,
  Faults,
  ReportOptions,
  RequestFilter,
  SentRequest,
} from './faults/types.ts';
export type {
  GroupMember,
  GroupOffset,
  ReadyOptions,
  ResetOptions,
  TestGroup,
} from './groups/group-types.ts';
export type { TestCluster, TestClusterOptions } from './library/cluster-types.ts';
export { openRecording } from './library/recording.ts';
export type { Recording } from './library/recording-types.ts';
export {
  type RegistryUrl,
  startTestBroker,
  type TestBroker,
  type TestBrokerOptions,
  type WithRegistry,
} from './library/test-broker.ts';
export { startTestCluster } from './library/test-cluster.ts';
export type { Snapshot } from './snapshots/snapshot-type.ts';
export type { AdvanceOptions, Duration, TestTime } from './time/time-types.ts';
export type {
  HeaderValue,
  NewRecord,
  ProduceOptions,
  ReadOptions,
  RecordHeaders,
  RecordValue,
  SchemaRecord,
  TestRecord,
} from './topics/record-types.ts';
export type {
  TestSchema,
  TestTopic,
  TestTopics,
  TopicAccess,
  TopicValues,
} from './topics/topic-types.ts';
export type {
  AuditFinding,
  AuditKind,
  AuditOptions,
  AuditReport,
} from './verdict/findings/report-types.ts';
export { WaitError, type WaitOptions } from './wait.ts';
