/** What a test broker tells its audit besides requests and responses. The audit has no effect on the broker's state. */
import type { ProduceResponse } from '../../protocol/generated/produce.ts';
import type { AuditFact } from '../core/why/node-facts.ts';
import type { LogAppendInfo } from '../log/log.ts';
import type { NodeView } from './node-view.ts';

export type ProducedAppend = {
  readonly node: NodeView;
  readonly ticket: number;
  readonly topic: string;
  readonly partition: number;
  /** The batch. The broker may reuse its memory, and `info`, after the call. */
  readonly records: Buffer;
  readonly info: LogAppendInfo;
};

export interface AuditPort {
  /** Reports that a log has stored a batch of a Produce request, or has taken it for a duplicate. */
  onAppend(append: ProducedAppend): void;
  /** Reports the errors of a Produce request with acks=0, which has no response to carry them. */
  onUnsentErrors(ticket: number, response: ProduceResponse): void;
  /** Reports a closed connection, identified by its requester. */
  onClosed(requester: object): void;
  /** Returns the findings for `odradek why`. */
  facts(wallMs: number): readonly AuditFact[];
}
