/**
 * Removes the group members that a killed worker or task has left behind. Without this, its successor would wait for
 * their session timeout before it could start.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { KafkaError } from '../../client/kafka-error.ts';

/**
 * Removes the members whose client id is `clientId`, which must be unique to the caller's worker or task. A failure only
 * costs time, and is ignored. A member that is alive after all joins again.
 */
export async function removeStaleMembers(
  client: Client,
  groupId: string,
  clientId: string,
  logger: BrokerLogger,
): Promise<void> {
  const { groups } = new Admin(client);
  try {
    const { members } = await groups.describeConsumers(groupId);
    const stale = members.filter(
      (member) => member.clientId === clientId && member.instanceId === null,
    );
    const identities = stale.map(({ memberId }) => ({ memberId }));
    if (identities.length > 0)
      await groups.removeMembers(groupId, identities, 'its successor has started');
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    logger.debug(`cannot remove former members of ${groupId}: ${error.message}`);
  }
}
