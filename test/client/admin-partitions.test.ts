import { expect, it } from 'vitest';
import { RECORDS_MAX } from '../../src/broker/core/controller/record-limits.ts';
import { Admin } from '../../src/client/admin/admin.ts';
import type { Client } from '../../src/client/client.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { ElectLeadersRequest } from '../../src/protocol/generated/elect-leaders.ts';

it('elects the leaders of more partitions than the controller takes in one request', async () => {
  const request = async (_: unknown, { topicPartitions }: ElectLeadersRequest) => {
    const { topic, partitions } = topicPartitions![0]!;
    const errorCode = partitions.length > RECORDS_MAX ? ErrorCode.POLICY_VIOLATION : ErrorCode.NONE;
    const partitionResult = partitions.map((partitionId) => ({ partitionId, errorCode }));
    return { errorCode, replicaElectionResults: [{ topic, partitionResult }] };
  };
  const partitions = Array.from({ length: 2 * RECORDS_MAX + 1 }, (_, partition) => ({
    topic: 't',
    partition,
  }));
  const admin = new Admin({ request } as unknown as Client);
  const { errorCode, results } = await admin.partitions.electLeaders('unclean', partitions);
  expect(errorCode).toBe(ErrorCode.NONE);
  expect(results).toEqual(partitions.map((it) => ({ ...it, errorCode: ErrorCode.NONE })));
});
