/** The audit's memory stops growing, whatever clients do. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Audit } from '../../../src/testing/verdict/audit.ts';
import { batchOf } from '../../simulator/topics.ts';
import { commit, deliver, NAME, send } from './core-events.ts';

const ROUNDS = 60_000;

it('the audit needs no more memory after three times as many clients, groups, keys and failures', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const audit = new Audit();
  const megabytesAfter = (from: number, to: number): number => {
    for (let i = from; i < to; i++) {
      const client = { clientId: `client ${i}`, connection: { isOpen: true } };
      const bytes = batchOf([{ key: `key ${i}`, value: `value ${i}` }], { producerId: i });
      send(audit, bytes, { client, offset: 2 * i, errorCode: i % 2 === 0 ? null : ErrorCode.NONE });
      send(audit, bytes, {
        client,
        errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
        acks: 0,
        partition: i + 1,
      });
      const history = audit.model.partitions.of({ ...NAME, topicId: `topic ${i}` });
      audit.model.transactions.onProduce(client, `id ${i}`, 0).add(history, [[0, 1]]);
      audit.model.reads.onMembership(`group ${i}`, 'joined');
      audit.model.libraries.onApiVersions(client.clientId, 2, '');
      audit.model.commits.onAssigned(
        `group ${i}`,
        audit.model.commits.members.of(`group ${i}`, 'member', client),
        [history],
        false,
      );
      audit.apply({
        type: 'lookedUp',
        client,
        groupId: `group ${i}`,
        name: history.name,
        offset: 0,
      });
      audit.apply({ type: 'fetched', client, name: history.name, offset: 0 });
      deliver(audit, client, history.name, 5, false);
      const stored = {
        client,
        groupId: `group ${i}`,
        memberId: 'member',
        history,
        offset: 7,
        wallMs: 0,
        isCompacted: () => false,
      };
      commit(audit, stored);
      audit.model.commits.onStaged(`id ${i}`, stored);
    }
    collect();
    // The second collection waits until the buffers that the first has found are freed.
    collect();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return (heapUsed + arrayBuffers) / 2 ** 20;
  };
  const empty = megabytesAfter(0, 0);
  const full = megabytesAfter(0, ROUNDS) - empty;
  expect(full).toBeLessThan(150);
  expect(megabytesAfter(ROUNDS, 3 * ROUNDS) - empty).toBeLessThan(1.2 * full);
  expect(audit.report(0).gaps.length).toBeGreaterThan(4);
});
