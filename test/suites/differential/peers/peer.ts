/** One side of a comparison: a running broker, or the recorded responses of one. */
import type { Message } from '../../../support/tcp-client.ts';
import type { RequestStep } from '../step.ts';

/** These stand in for a response, in its field `outcome`. */
export const NO_RESPONSE = 'no response';
export const CONNECTION_CLOSED = 'connection closed';

export type Call = {
  readonly hasArrived: boolean;
  readonly arrived: Promise<unknown>;
  /** Lets the actor learn from the response, waits for the broker to settle, and returns the masked response. */
  finish(): Promise<Message>;
};

export type Peer = {
  /** Resolves once the request is on its way. `index` is the step's position in its sequence. */
  send(step: RequestStep, index: number): Promise<Call>;
  /** Resolves when the group coordinator has had the time to respond to the requests that were sent before. */
  catchUp(): Promise<void>;
  /** Closes the sequence's connections, and resolves when the broker is ready to be restarted. */
  disconnect(): Promise<void>;
  /** Removes what would disturb later sequences. */
  cleanUp(): Promise<void>;
};
