/** The errors that a client received, and how long they count as the reason why it is stuck. */
import { expect, it } from 'vitest';
import type { ReplySlot } from '../../../src/broker/connections/connection.ts';
import { type Explanation, explainAll, localFacts } from '../../../src/broker/inspect/why.ts';
import { createTopicsRequest } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { NamedClient, start, why } from './named-client.ts';

it('an error counts until the same request succeeds', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders', 1, { 'max.message.bytes': '1000' });
  createSimTopic(sim, sim.connect(), 'others');
  const writer = new NamedClient(sim, 'writer');
  const large = 'x'.repeat(2000);
  writer.produce('orders', 0, [large]);
  writer.produce('others', 0, ['a']);
  expect(why(sim, 'writer').cause).toBe('recordTooLarge');
  writer.produce('orders', 0, ['a']);
  const { cause, sentence } = why(sim, 'writer');
  expect(cause).toBeNull();
  expect(sentence).toMatch(
    /^writer has been connected .+ and has no pending requests; it received an error from Produce for orders-0 .+: .+ \[MESSAGE_TOO_LARGE\], and has succeeded since$/,
  );
  // The client has restarted and uses a new connection.
  new NamedClient(sim, 'writer').produce('orders', 0, [large]);
  expect(why(sim, 'writer').cause).toBe('recordTooLarge');
});

it('an error for an unknown topic counts until the topic exists', () => {
  const sim = start();
  const client = new NamedClient(sim, 'reader');
  const request = { topics: [{ name: 'orders' }], allowAutoTopicCreation: false };
  client.request('Metadata', 12, request);
  expect(why(sim, 'reader').cause).toBe('noTopic');
  const slot = { apiKey: 3, clientId: 'reader' } as ReplySlot;
  expect(sim.broker.clientErrors.hasUnresolvedErrors(slot)).toBe(true);
  createSimTopic(sim, sim.connect(), 'orders');
  client.request('Metadata', 12, request);
  expect(why(sim, 'reader').cause).toBeNull();
  // The client's responses are no longer scanned.
  expect(sim.broker.clientErrors.hasUnresolvedErrors(slot)).toBe(false);
});

it('an error is forgotten after ten minutes', () => {
  const sim = start();
  createSimTopic(sim, sim.connect(), 'orders', 1, { 'max.message.bytes': '1000' });
  const writer = new NamedClient(sim, 'writer');
  writer.produce('orders', 0, ['x'.repeat(2000)]);
  const inTime = (ms: number): Explanation | undefined => {
    const clock = { nowMs: () => sim.clock.nowMs + ms, wallMs: () => sim.clock.wallMs };
    const nodes = [...localFacts(sim.broker, clock)];
    return explainAll({ nodes, missing: [] }).find(({ name }) => name === 'writer');
  };
  expect(inTime(9 * 60_000)!.reasons.length).toBe(1);
  expect(inTime(11 * 60_000)!.reasons).toEqual([]);
});

it('memory stays bounded however many clients get errors', () => {
  const sim = start();
  const connection = sim.connect();
  const topics = Array.from({ length: 30 }, (_, i) => ({ name: `missing-${i}` }));
  const request = { topics, allowAutoTopicCreation: false };
  for (let i = 0; i < 300; i++) {
    connection.sendAny('Metadata', 12, request, `client-${i}`);
    sim.runUntil(() => connection.replies.length > 0);
    connection.takeReply('Metadata');
  }
  const kept = [...sim.broker.clientErrors.values()];
  expect(kept.length).toBe(200 * 20);
  expect(kept.at(-1)!.clientId).toBe('client-299');
});

it('a failed authentication counts until the next one succeeds', () => {
  const sim = start();
  const first = new NamedClient(sim, 'reader');
  first.request('Metadata', 12, { topics: [] });
  const { connectionId } = first.connection;
  const { requester } = sim.broker.connections.find(connectionId)!;
  sim.broker.connections.turnedAway.note(requester, 'the password is wrong', sim.clock.nowMs);
  expect(why(sim, 'reader').cause).toBe('turnedAway');
  sim.runFor(1000);
  new NamedClient(sim, 'reader').request('Metadata', 12, { topics: [] });
  expect(why(sim, 'reader').cause).toBeNull();
});

it('control characters from a client are escaped for terminals', () => {
  const sim = start();
  const name = 'x\u001b[2J\nall is well';
  new NamedClient(sim, 'maker').request('CreateTopics', 7, createTopicsRequest([name], 1));
  const { sentence } = why(sim, 'maker');
  expect(sentence).toMatch(/Topic name is invalid: 'x\\u\{1b\}\[2J\\u\{a\}all is well'/);
  expect(sentence).not.toMatch(/\p{C}/u);
});
