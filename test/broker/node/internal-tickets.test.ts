import { describe, expect, it } from 'vitest';
import { InternalTickets } from '../../../src/broker/node/internal-tickets.ts';
import { NO_TICKET, ResponseQueue } from '../../../src/broker/node/response-queue.ts';

const CLIENT = 7;

class Bench {
  readonly answers: ResponseQueue = new ResponseQueue();
  readonly tickets: InternalTickets<string> = new InternalTickets(this.answers);

  /** Closes the tickets whose responses are queued, and returns each follow-up with its response. */
  goOn(): [string, object | null][] {
    const done: [string, object | null][] = [];
    for (let next = this.answers.take(); next !== undefined; next = this.answers.take()) {
      const due = this.tickets.close(next.ticket, next.response);
      if (due !== undefined) done.push([due.followUp, due.response]);
    }
    return done;
  }
}

describe('InternalTickets', () => {
  it('resumes a ticket once, with its response or with null', () => {
    const bench = new Bench();
    const { answers, tickets } = bench;
    const first = tickets.open(CLIENT, 'first');
    const second = tickets.open(CLIENT, 'second');
    answers.put(second, { errorCode: 0 });
    answers.putNone(first);
    answers.put(second, { errorCode: 1 });
    expect(bench.goOn()).toEqual([
      ['second', { errorCode: 0 }],
      ['first', null],
    ]);
  });

  it('resumes a batch of tickets when all have responses, in ticket order', () => {
    const bench = new Bench();
    const [a, b, c] = bench.tickets.openAll(3, CLIENT, 'all');
    bench.answers.put(c!, { is: 'c' });
    bench.answers.put(a!, { is: 'a' });
    expect(bench.goOn()).toEqual([]);
    bench.answers.put(b!, { is: 'b' });
    expect(bench.goOn()).toEqual([['all', [{ is: 'a' }, { is: 'b' }, { is: 'c' }]]]);
  });

  it('resumes an empty batch immediately', () => {
    const bench = new Bench();
    expect(bench.tickets.openAll(0, CLIENT, 'none')).toEqual([]);
    expect(bench.goOn()).toEqual([['none', []]]);
  });

  it("returns the originating client's ticket while the chain of tickets is open", () => {
    const { tickets } = new Bench();
    const outer = tickets.open(CLIENT, 'outer');
    const inner = tickets.open(outer, 'inner');
    expect(tickets.clientOf(inner)).toBe(CLIENT);
    expect(tickets.clientOf(CLIENT)).toBe(CLIENT);
    expect(tickets.clientOf(tickets.open(NO_TICKET, 'own affair'))).toBe(NO_TICKET);
    tickets.close(outer, null);
    expect(tickets.clientOf(inner)).toBe(NO_TICKET);
  });
});
