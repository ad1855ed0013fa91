/**
 * Chooses the moment at which `odradek run` kills its worker. From that moment on, the worker's writes get neither stored
 * nor answered, so the delay until the kill does not matter.
 */
import { nowMs } from '../../../platform/real-time.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { partitionsOf, type SeenRequest } from '../../faults/seen-request.ts';
import { type ApplicationKind, planApplicationFault } from '../../verdict/faults/chaos-kinds.ts';
import { VARIANTS } from '../../verdict/faults/fault.ts';
import { type ChaosFault, ordinal } from '../../verdict/faults/fault-text.ts';
import { ApplicationChaos, type ChaosContext } from './application-chaos.ts';

/** `stalled` while a write is withheld, and `due` when the worker is to be killed. */
export type KillState = 'none' | 'stalled' | 'due';

/** An estimate of the time that a worker needs to resume. */
const RESTART_MS = 3000;
const COMMIT_DELAY_MS = 2000;

export class KillWorker extends ApplicationChaos {
  protected readonly kind: ApplicationKind = 'killWorker';
  protected readonly apiKeys: readonly number[] = [
    ApiKey.Produce,
    ApiKey.OffsetCommit,
    ApiKey.TxnOffsetCommit,
  ];
  private readonly outputs: readonly string[];
  /** 0 if the kill follows a commit instead of a write. */
  private readonly stallMs: number;
  private dueAtMs: number | null = null;

  /** `outputs` are the topics that the worker writes to, as far as the user has named them. */
  constructor(context: ChaosContext, outputs: readonly string[]) {
    super(context);
    this.outputs = outputs;
    const { fault, seed } = context;
    const seeded = VARIANTS.killDelayMs[planApplicationFault(seed, this.kind, 1).variant];
    const delayMs = fault.type === 'kill' ? fault.delayMs : undefined;
    this.stallMs = outputs.length === 0 ? 0 : (delayMs ?? seeded);
  }

  get state(): KillState {
    if (this.dueAtMs === null) return 'none';
    return nowMs() < this.dueAtMs ? 'stalled' : 'due';
  }

  override list(): ChaosFault[] {
    const heldMs = this.stallMs + RESTART_MS;
    return super
      .list()
      .map((it) => ({ ...it, heldMs, isPending: this.dueAtMs !== null || undefined }));
  }

  onWorkerExit(): void {
    this.dueAtMs = null;
  }

  protected onRequest(seen: SeenRequest): undefined {
    if (seen.api.key === ApiKey.Produce) this.onWrite(seen);
    else this.onCommit(seen);
  }

  private onWrite(seen: SeenRequest): void {
    const topic = partitionsOf(seen).find((it) => this.outputs.includes(it.topic))?.topic;
    if (topic === undefined) return;
    const plan = this.stallMs > 0 ? this.next('worker') : null;
    if (plan !== null) {
      this.dueAtMs = nowMs() + this.stallMs;
      const text = `The worker was killed and restarted while its ${ordinal(plan.position)} write, to ${topic}, was pending.`;
      this.note(plan, seen, { moment: 'write', text });
    }
    if (this.dueAtMs !== null) this.hitNow(seen, { connection: 'silent', when: 'before' });
  }

  private onCommit(seen: SeenRequest): void {
    const plan = this.stallMs === 0 ? this.next('worker') : null;
    if (plan === null) return;
    this.dueAtMs = nowMs();
    const commit = `${ordinal(plan.position)} commit of group ${seen.request['groupId']}`;
    this.note(plan, seen, {
      moment: 'commit',
      text: `The worker was killed and restarted just after the ${commit}.`,
    });
    // A delay keeps the worker from going on, and does not block a test whose own commit this is.
    this.hitNow(seen, { delayMs: COMMIT_DELAY_MS });
  }
}
