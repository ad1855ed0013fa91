/**
 * A recorded check of a real client: what each run was asked to do, how it ended, and the report. Some runs also have
 * their traffic, as the audit's port has seen it. `test/suites/clients/testing/record-verdicts.js` writes the files.
 */
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import type { FaultPort } from '../../../src/broker/server/fault-port.ts';
import type { AuditedPort } from '../../../src/testing/audit/audited-port.ts';
import { TestAudit } from '../../../src/testing/audit/test-audit.ts';
import { TrafficLog } from '../../../src/testing/chaos/traffic-log.ts';
import type {
  AuditSettings,
  CheckSettings,
  RunPlan,
} from '../../../src/testing/run/run-settings.ts';
import type { AuditReport } from '../../../src/testing/verdict/findings/report-types.ts';
import type { Ending, Seen } from '../../../src/testing/verdict/judge/trial.ts';
import type { Traffic } from '../../../src/testing/verdict/model/traffic.ts';

type Topic = { name: string; topicId: string; partitionCount: number };

/** A call of the port, with `afterMs` since the previous one. Only the fields of its type exist. */
type PortEvent = {
  type: 'topics' | 'request' | 'append' | 'unsent' | 'handled' | 'sent' | 'closed' | 'report';
  afterMs: number;
  topics: Topic[];
  connection: number;
  ticket: number;
  request: object;
  /** A response that leaves as the broker has built it is left out. */
  response?: object | null;
  arrives: string;
};

type RecordedRun = { plan: RunPlan; ended: Seen & Ending; events?: PortEvent[] };

export type Recording = {
  settings: Pick<AuditSettings, 'worker' | 'relations'> &
    Pick<CheckSettings, 'kinds' | 'namedKinds'>;
  runs: RecordedRun[];
  status: number;
  report: object;
};

export function readRecording(file: string): Recording {
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString());
}

/** Shows the events of a run to a new audit. Returns what that audit and its traffic log then know. */
export function replay({ plan, events = [] }: RecordedRun): {
  report: AuditReport;
  traffic: Traffic;
} {
  const audit = new TestAudit();
  const log = new TrafficLog({ audit } as never, plan.usual?.[0] ?? []);
  audit.observeOutputs(log);
  audit.expectFlushes(plan.chaos?.fault.type === 'delay');
  const due: object[] = [];
  const faults = { onRequest: () => null, onAnswer: () => null, takeDue: () => due.splice(0) };
  const port = audit.watching(faults as unknown as FaultPort) as AuditedPort;
  const node = { nodeId: 1, wallMs: 0, image: imageOf([]), config: { list: () => ['delete'] } };
  const requesters: object[] = [];
  const built = new Map<number, unknown>();
  for (const event of events.map(withBuffers) as PortEvent[]) {
    const { type, ticket, request, response = built.get(ticket), arrives } = event;
    const requester = requesters[event.connection] ?? {};
    requesters[event.connection] = requester;
    node.wallMs += event.afterMs;
    if (type === 'topics') node.image = imageOf(event.topics);
    else if (type === 'request') {
      port.onRequest({ node, request, context: { ...event, requester } } as never);
      // The broker notes the software name, by which the audit tells Odradek's own clients from the application.
      if ('clientSoftwareName' in request)
        Object.assign(requester, { clientSoftwareName: request.clientSoftwareName });
    } else if (type === 'append') port.onAppend({ ...event, node } as never);
    else if (type === 'unsent') port.onUnsentErrors(ticket, response as never);
    else if (type === 'closed') port.onClosed(requester as never);
    else if (type === 'handled') {
      built.set(ticket, response);
      port.onAnswer(
        { ticket } as never,
        { kind: response ? 'response' : 'none', response } as never,
        0,
      );
    } else if (type === 'sent') {
      due.push({ answer: { ...event, response }, arrives });
      port.takeDue(0);
    }
  }
  return { report: audit.report(node.wallMs), traffic: log.report() };
}

function imageOf(topics: readonly Topic[]): object {
  const all = topics.map((it) => ({ ...it, partitions: Array(it.partitionCount) }));
  return {
    topicsByName: new Map(all.map((it) => [it.name, it])),
    topicsById: new Map(all.map((it) => [it.topicId, it])),
    configs: new Map(),
  };
}

function withBuffers(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withBuffers);
  if (typeof value !== 'object' || value === null) return value;
  if ('base64' in value) return Buffer.from(value.base64 as string, 'base64');
  return Object.fromEntries(Object.entries(value).map(([name, it]) => [name, withBuffers(it)]));
}
