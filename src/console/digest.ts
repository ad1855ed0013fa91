/** Digests that tell whether a value has changed. They are keyed, so that the page cannot test guesses of a password. */
import { createHmac, randomBytes } from 'node:crypto';

const KEY: Buffer = randomBytes(32);

export function digestOf(value: string | object): string {
  return createHmac('sha256', KEY).update(JSON.stringify(value)).digest('base64url');
}
