/** The SASL worker serves successive broker instances, outside their ticks. */
import { pbkdf2Sync } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { ThreadSaslWorker } from '../../../src/broker/runtime/sasl-worker.ts';
import type { SaltPassword } from '../../../src/protocol/sasl/sasl-work.ts';
import { findScramMechanism } from '../../../src/protocol/sasl/scram-mechanism.ts';

const SALT: Buffer = Buffer.from('salt');
const ITERATIONS = 4096;

function saltPassword(password: string): SaltPassword {
  const mechanism = findScramMechanism('SCRAM-SHA-256')!;
  return { kind: 'saltPassword', mechanism, password, salt: SALT, iterations: ITERATIONS };
}

it('the SASL worker does not deliver results of the previous broker instance, which used the same work ids', async () => {
  const worker = new ThreadSaslWorker(() => {}, { debug() {}, info() {}, warn() {}, error() {} });
  worker.start(1, saltPassword('under way'));
  worker.start(2, saltPassword('not begun'));
  worker.reset();
  worker.start(1, saltPassword('new'));
  // Passwords are salted in order, so all earlier work is done when this one is.
  worker.start(2, saltPassword('newer'));
  const done: unknown[] = [];
  await vi.waitFor(() => {
    done.push(...worker.takeDone());
    expect(done.length).toBeGreaterThan(1);
  });
  const salted = (password: string): Buffer => pbkdf2Sync(password, SALT, ITERATIONS, 32, 'sha256');
  expect(done).toEqual([
    { workId: 1, outcome: salted('new') },
    { workId: 2, outcome: salted('newer') },
  ]);
});
