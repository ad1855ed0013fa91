/** `odradek.group.evict.on.disconnect` on a running broker: a member is removed when its connection closes. */
import { describe, expect, it } from 'vitest';
import { startBroker } from '../../../../src/index.ts';
import { type Message, TcpClient } from '../../../support/tcp-client.ts';
import { subscription } from '../../core/group/subscription-bytes.ts';

async function stateOf(client: TcpClient): Promise<string> {
  const request = { groups: ['g'], includeAuthorizedOperations: false };
  const described = await client.requestAny('DescribeGroups', 5, request);
  return (described['groups'] as { groupState: string }[])[0]!.groupState;
}

describe('a member whose connection closes', () => {
  it('a member is removed immediately when its connection closes', async () => {
    const config = {
      'group.initial.rebalance.delay.ms': '0',
      'odradek.group.evict.on.disconnect': 'true',
    };
    const broker = await startBroker({ port: 0, memory: true, config });
    try {
      const port = broker.listeners[0]!.port;
      const watcher = await TcpClient.open(port);
      const member = await TcpClient.open(port);
      // The response waits until the coordinator is available.
      const keys = { key: '', keyType: 0, coordinatorKeys: ['g'] };
      const found = await member.requestAny('FindCoordinator', 4, keys);
      expect((found['coordinators'] as Message[])[0]).toMatchObject({ errorCode: 0, port });
      const joined = await member.requestAny('JoinGroup', 3, {
        groupId: 'g',
        sessionTimeoutMs: 60_000,
        rebalanceTimeoutMs: 60_000,
        memberId: '',
        groupInstanceId: null,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: subscription(['t']) }],
        reason: null,
      });
      expect(joined).toMatchObject({ errorCode: 0, generationId: 1 });
      expect(await stateOf(watcher)).toBe('CompletingRebalance');
      await member.close();
      await expect.poll(() => stateOf(watcher), { timeout: 60_000 }).toBe('Empty');
      await watcher.close();
    } finally {
      await broker.stop();
    }
  });
});
