/**
 * Tests that no request is served before its sender has authenticated. For more cases, run `CASES=100000 SEED=1 npm
 * test -- strangers`.
 */
import { describe, expect, it } from 'vitest';
import { SaslFuzzer } from './sasl-fuzzer.ts';

const CASES = Number(process.env['CASES'] ?? 3000);
const SEED = Number(process.env['SEED'] ?? 1);

describe('a SASL listener', () => {
  it(`serves no unauthenticated client (${CASES} clients, seed ${SEED})`, {
    timeout: 3_600_000,
  }, () => {
    const strangers = new SaslFuzzer(SEED);
    let [loggedInCount, servedCount] = [0, 0];
    for (let count = 0; count < CASES; count++) {
      const outcome = strangers.runOne();
      if (outcome.hasLoggedIn) loggedInCount++;
      servedCount += outcome.servedCount;
    }
    // Some clients must authenticate successfully, or the test would prove nothing.
    expect(loggedInCount).toBeGreaterThan(CASES / 100);
    expect(servedCount).toBeGreaterThan(CASES / 200);
  });
});
