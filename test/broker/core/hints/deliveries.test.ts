/** What a connection that outlives many topics remembers about them. */
import { expect, it } from 'vitest';
import { noteDelivery } from '../../../../src/broker/server/client-watch/deliveries.ts';
import { WatchedConnection } from '../../../../src/broker/server/client-watch/watched-connection.ts';

it('forgets the deleted partitions from which an open connection has received records', () => {
  const requester = { connectionId: 1, clientSoftwareName: '' };
  const from = new WatchedConnection(1, { clientId: 'shop', requester } as never, {});
  for (let index = 0; index < 5000; index++) {
    const partition = { topic: `t${index}`, partitionIndex: 0, highWatermark: 1, isDeleted: false };
    noteDelivery(from, partition as never, 0, 0, () => {});
    partition.isDeleted = index > 0;
  }
  expect(from.received.size).toBeLessThan(200);
  expect([...from.received.keys()][0]).toMatchObject({ topic: 't0' });
});
