// Tests the result of deleting a group when the connection to its coordinator is lost.
import { expect, it } from 'vitest';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { startTestBroker } from '../../../src/testing/index.ts';

it('reports a group as deleted even if the DeleteGroups response was lost', async () => {
  await using kafka = await startTestBroker({ topics: { orders: {} } });
  const client = new Client(kafka);
  const { groups } = new Admin(client);
  await kafka.group('readers').reset({ topics: ['orders'] });
  const lost = kafka.faults.add({
    api: 'DeleteGroups',
    connection: 'close',
    when: 'after',
    times: 1,
  });
  expect(await groups.delete('readers')).toBe(ErrorCode.NONE);
  expect(lost.hits).toBe(1);
  expect(await groups.delete('readers')).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
  await client.close();
});
