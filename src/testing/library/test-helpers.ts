/** The helpers that a test broker and a test cluster have in common. */
import type { Client } from '../../client/client.ts';
import type { Security } from '../../start/security/security.ts';
import type { AuditAccess } from '../audit/audit-access.ts';
import type { ConnectAccess } from '../connect/connect-types.ts';
import { testConnector } from '../connect/test-connector.ts';
import type { TestTarget } from '../control/test-target.ts';
import { reportOf } from '../faults/failure-report.ts';
import type { Faults, ReportOptions, RequestFilter, SentRequest } from '../faults/types.ts';
import { localGroupInspector } from '../groups/group-inspector.ts';
import { topicAccess } from '../topics/topic-access.ts';
import { type TopicContext, TopicState } from '../topics/topic-helpers.ts';
import type { TopicAccess, TopicValues } from '../topics/topic-types.ts';

/** The options that the test library adds to those of `startBroker` and `startCluster`. */
export const TEST_OPTION_TYPES = { topics: 'any', from: 'any', timeoutMs: 'number' } as const;

type TestHelpers<Values extends TopicValues> = AuditAccess &
  TopicAccess<Values> &
  Pick<ConnectAccess, 'connector'> &
  Pick<TestTarget, 'time' | 'snapshot' | 'restore'> & {
    readonly faults: Faults;
    requests(filter?: RequestFilter): SentRequest[];
    report(options?: ReportOptions): string;
  };

export function topicContext(
  target: TestTarget,
  { login }: Security,
  client: Client,
): TopicContext {
  const registry = target.findRegistry();
  return {
    client,
    state: new TopicState(),
    registry: registry && { ...registry, login: login ?? undefined },
    awaitChange: target.awaitChange,
    wallMs: () => {
      target.serving();
      return target.clock.nowMs();
    },
  };
}

export function testHelpers<Values extends TopicValues>(
  target: TestTarget,
  context: TopicContext,
  timeoutMs: number,
): TestHelpers<Values> {
  const { faults, clock, time, snapshot, restore } = target;
  const connect = target.findConnect();
  const running: TestTarget['running'] = () => {
    target.serving();
    return target.running();
  };
  const insight = localGroupInspector(running, faults);
  return {
    ...topicAccess<Values>(context, timeoutMs, insight),
    ...faults.audit.access(clock),
    faults: faults.whileServing(target.serving),
    requests: (filter) => faults.requests(filter),
    report: (options) => {
      const lines = faults.causes.reportLines({ newCausesOnly: options?.newCausesOnly });
      return reportOf(faults.sent.listReported(), target.running(), lines);
    },
    connector: (name) => testConnector(connect, name, timeoutMs, insight.causes),
    time,
    snapshot,
    restore,
  };
}
