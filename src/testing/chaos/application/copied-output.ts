/** A control: stores a handler's output twice, as a repeat of its input would, but runs the handler only once. */
import { messageOf } from '../../../base/error-message.ts';
import type { SeenRequest } from '../../faults/seen-request.ts';
import type { ApplicationKind } from '../../verdict/faults/chaos-kinds.ts';
import type { Fault } from '../../verdict/faults/fault.ts';
import { shapeOf } from '../../verdict/model/name-matcher.ts';
import type { ChaosContext } from './application-chaos.ts';
import { type Connect, InsertingChaos, type Write } from './inserting-chaos.ts';
import { InputWrites } from './later-rounds.ts';

const ID = 'copied-output';
/** A test may end at the first copy, so consumers get neither until both are stored, or for this long. */
const WITHHELD_MS_MAX = 3000;

type Copy = Extract<Fault, { type: 'copy' }>;

export class CopiedOutput extends InsertingChaos {
  protected readonly kind: ApplicationKind = 'redeliver';
  private readonly inputs: InputWrites = new InputWrites(this.context);
  private readonly copy: Copy;
  /** What ends the withholding when the client's own write has been stored, by connection. */
  private readonly releases: WeakMap<object, readonly (() => void)[]> = new WeakMap();

  constructor(context: ChaosContext, copy: Copy, connect: Connect) {
    super(context, connect);
    this.copy = copy;
  }

  override beforeResponse({ api, requester }: SeenRequest): void {
    if (!this.watches(api.key)) return;
    for (const release of this.releases.get(requester) ?? []) release();
    this.releases.delete(requester);
  }

  protected onRequest(seen: SeenRequest): Promise<unknown> | undefined {
    const writes = this.writesOf(seen, (topic) => this.isOutput(seen, topic));
    if (writes.length > 0) return this.storeCopies(seen, writes);
    if (this.inputs.take(seen) !== null) this.delayAck(seen, this.copy.ackDelayMs);
    return undefined;
  }

  /** An input with a random name may resemble an output, but follows no read. */
  private isOutput({ clientId }: SeenRequest, topic: string): boolean {
    const { topics } = this.copy;
    if (topics.includes(topic)) return true;
    return (
      topics.some((it) => shapeOf(it) === shapeOf(topic)) &&
      this.faults.audit.hasInput(clientId ?? '', topic)
    );
  }

  /** Never rejects: the fault's text says what went wrong. */
  private async storeCopies(seen: SeenRequest, writes: readonly Write[]): Promise<void> {
    const plan = { id: ID, position: 1, variant: 0 } as const;
    const releases = writes.map(({ topic }) => this.withhold(topic, WITHHELD_MS_MAX));
    try {
      await Promise.all(writes.map((it) => this.store(it)));
      if (!this.injected.has(ID))
        this.note(plan, seen, { moment: 'write', text: 'The output was stored twice.' });
    } catch (error) {
      const text = `The output could not be stored twice: ${messageOf(error)}.`;
      this.note(plan, seen, { moment: 'write', text, isIncomplete: true });
    }
    this.releases.set(seen.requester, [...(this.releases.get(seen.requester) ?? []), ...releases]);
  }
}
