/** Polls brokers that may be temporarily unavailable. */
import type { Client } from '../client/client.ts';
import { UnavailableError } from '../client/kafka-error.ts';
import type { Deadline } from './deadline.ts';
import type { PollResult } from './wait.ts';

/**
 * Wraps a poll that uses `client`, so that an unavailable broker does not end the wait: the broker may come back, or
 * another broker may take over. If `client` has been closed, the poll throws the reason for closing it.
 */
export function tolerateOutages<Thing>(
  client: Client,
  look: (deadline: Deadline) => Promise<PollResult<Thing>>,
): (deadline: Deadline) => Promise<PollResult<Thing>> {
  return async (deadline) => {
    try {
      return await look(deadline);
    } catch (error) {
      if (!(error instanceof UnavailableError)) throw error;
      client.checkIsOpen();
      return { instead: error.message };
    }
  };
}
