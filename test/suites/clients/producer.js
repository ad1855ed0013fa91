// Runs python/kill.py: a producer with acks=all, which checks at its end that every acknowledged record is present.
import { Program } from '../../support/process/program.js';

export class Producer extends Program {
  acked = 0;

  /** `more` has further variables of the program. */
  constructor(python, bootstrap, suite, more = {}) {
    const variables = {
      BOOTSTRAP: bootstrap,
      SUITE: suite,
      MODE: 'idempotent',
      REPLICAS: 3,
      ...more,
    };
    super('the producer', [python, ['python/kill.py']], variables, (words) => {
      const match = /^acked (\d+)$/.exec(words.join(' '));
      if (match) this.acked = Number(match[1]);
      return match !== null;
    });
  }

  ackedMore(count) {
    const wanted = this.acked + count;
    const what = () => `${wanted} acknowledged records, not ${this.acked}`;
    return this.until(what, () => this.acked >= wanted, 60_000);
  }

  /** Returns the program's summary. */
  async finish() {
    await this.endWith('stop');
    return this.said.at(-1);
  }
}
