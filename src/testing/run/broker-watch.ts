/** Audits and disturbs the brokers of one run of the command, which may start and stop while it runs. */
import { messageOf } from '../../base/error-message.ts';
import type { Login } from '../../client/caller-authorization.ts';
import { isApplication } from '../../protocol/client-kind.ts';
import { fetchAudit } from '../api/remote-inspection.ts';
import { TestingClient } from '../api/testing-client.ts';
import { splitFaultId } from '../verdict/faults/chaos-kinds.ts';
import { type Fault, kindOf, type Target } from '../verdict/faults/fault.ts';
import { formOf } from '../verdict/faults/fault-form.ts';
import type { AuditFinding } from '../verdict/findings/report-types.ts';
import type { Seen } from '../verdict/judge/trial.ts';
import type { UsualWriter } from '../verdict/model/traffic.ts';

/** Provides brokers besides the run's own. It is opened for each run of the command, and stopped when that has ended. */
export type BrokerSource = (
  watch: BrokerWatch,
  run: { readonly isFirst: boolean; readonly isQuiet: boolean },
) => Promise<{ readonly env: Readonly<Record<string, string>>; stop(): Promise<void> }>;

type WatchedBroker = {
  /** The name in findings and faults, which should be the same in each run. Null for the run's own broker. */
  readonly name: string | null;
  /** The URL under which the broker serves `/testing`. */
  readonly adminUrl: string;
  /** The user as which chaos joins a group, if the broker requires SASL. */
  readonly login?: Login | undefined;
};

export type ChaosPlan = {
  readonly seed: number;
  readonly fault: Fault;
  readonly only: readonly string[] | null;
  /** The topics that the worker writes to. */
  readonly outputs: readonly string[];
  /** Replaces the seed. It has an entry for each broker. */
  readonly targets?: readonly (readonly Target[])[];
};

export type WatchPlan = {
  /** What each broker has stored without faults, if that is known yet. Without this field, traffic is not noted. */
  readonly usual?: readonly (readonly UsualWriter[])[] | undefined;
  readonly accept: readonly string[];
  readonly chaos: ChaosPlan | null;
  readonly note: (text: string) => void;
};

export type Observed = Seen & { readonly hasClient: boolean };

export class BrokerWatch {
  private readonly plan: WatchPlan | null;
  private readonly readers: (() => Promise<Observed | null>)[] = [];
  private namedCount: number = 0;

  /** Without a plan, the watch does nothing. */
  constructor(plan: WatchPlan | null) {
    this.plan = plan;
  }

  get isAudited(): boolean {
    return this.plan !== null;
  }

  /**
   * Starts a broker's chaos. Returns the function that reads its audit, which must be called before the broker stops.
   * That function never rejects, and may be called again.
   */
  async add(broker: WatchedBroker): Promise<() => Promise<void>> {
    const { plan } = this;
    if (plan === null) return async () => {};
    const ordinal = broker.name === null ? 0 : ++this.namedCount;
    const api = new TestingClient(broker.adminUrl, { login: broker.login });
    if (plan.usual !== undefined)
      await api.call('POST /testing/chaos/traffic', { body: { usual: plan.usual[ordinal] ?? [] } });
    if (plan.chaos !== null) {
      const { seed, fault, only, outputs, targets } = plan.chaos;
      const faults = only?.map(splitFaultId).flatMap(([at, id]) => (at === ordinal ? [id] : []));
      const body = {
        seed,
        kind: kindOf(fault),
        form: formOf(fault),
        outputs,
        faults,
        targets: targets && (targets[ordinal] ?? []),
      };
      await api.call('POST /testing/chaos', { body });
    }
    let result: Promise<Observed | null> | undefined;
    const read = (): Promise<Observed | null> => (result ??= observe(broker, ordinal, plan));
    this.readers[ordinal] = read;
    return async () => void (await read());
  }

  /** Returns what all brokers have seen. Returns null without a plan, or after it has printed why an audit is missing. */
  async finish(): Promise<Observed | null> {
    const all = await Promise.all(this.readers.flatMap((read) => [read()]));
    if (this.plan === null || !all.every((it) => it !== null)) return null;
    const audits = all.map(({ audit }) => audit);
    const audit = {
      losses: audits.flatMap(({ losses }) => losses),
      risks: audits.flatMap(({ risks }) => risks),
      accepted: audits.flatMap(({ accepted }) => accepted),
      gaps: [...new Set(audits.flatMap(({ gaps }) => gaps))],
      producedRecords: audits.reduce((sum, it) => sum + it.producedRecords, 0),
      fetchedRecords: audits.reduce((sum, it) => sum + it.fetchedRecords, 0),
    };
    return {
      audit,
      hasClient: all.some((it) => it.hasClient),
      faults: all.flatMap(({ faults }) => faults),
      traffic: all.flatMap(({ traffic }) => traffic),
    };
  }
}

async function observe(
  { name, adminUrl }: WatchedBroker,
  ordinal: number,
  { accept, note }: WatchPlan,
): Promise<Observed | null> {
  try {
    const api = new TestingClient(adminUrl);
    const audit = await fetchAudit(api, { accept });
    const { items: faults } = await api.call('GET /testing/chaos');
    const traffic = [await api.call('GET /testing/chaos/traffic')];
    // The run's own broker reports its first client to this process.
    if (name === null) return { audit, faults, traffic, hasClient: false };
    const hasClient = (await api.call('GET /testing/requests')).items.some(isApplication);
    return withName({ audit, faults, traffic, hasClient }, name, ordinal);
  } catch (error) {
    const what = name === null ? 'the audit' : `the audit of ${name}`;
    note(`odradek: cannot read ${what}: ${messageOf(error)}`);
    return null;
  }
}

function withName(
  { audit, faults, traffic, hasClient }: Observed,
  broker: string,
  ordinal: number,
): Observed {
  const named = (findings: readonly AuditFinding[]): AuditFinding[] =>
    findings.map((it) => ({ ...it, broker, sentence: `[${broker}] ${it.sentence}` }));
  const { losses, risks, accepted } = audit;
  return {
    hasClient,
    traffic,
    audit: { ...audit, losses: named(losses), risks: named(risks), accepted: named(accepted) },
    faults: faults.map((it) => {
      return { ...it, broker, id: `${ordinal}:${it.id}`, text: `[${broker}] ${it.text}` };
    }),
  };
}
