/** A broker that reaches no controller responds as Kafka's ForwardingManager does. */
import { expect, it } from 'vitest';
import { servedApis } from '../../../src/broker/server/apis.ts';
import { apis } from '../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { ApiName } from '../../simulator/messages.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';

const TOPIC = 2;
const BROKER_LOGGER = 8;
const resources = [{ resourceType: TOPIC, resourceName: 't', configs: [] }];
/** These responses have an error code only for each item of the request. */
const REQUESTS: Record<string, object> = {
  CreateTopics: { topics: [{ name: 't', numPartitions: 1, replicationFactor: 1 }] },
  DeleteTopics: { topics: [{ name: 't' }], topicNames: ['t'] },
  CreatePartitions: { topics: [{ name: 't', count: 2 }] },
  AlterConfigs: { resources },
  IncrementalAlterConfigs: { resources },
  CreateAcls: {
    creations: [{ resourceType: TOPIC, resourcePatternType: 3, operation: 3, permissionType: 3 }],
  },
  DeleteAcls: {
    filters: [{ resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 }],
  },
  AlterClientQuotas: { entries: [{ entity: [], ops: [] }] },
  AlterUserScramCredentials: { deletions: [{ name: 'alice', mechanism: 1 }] },
  ElectLeaders: { topicPartitions: [{ topic: 't', partitions: [0] }] },
};

function isolatedBroker() {
  const cluster = new SimCluster({
    properties: { 'delegation.token.secret.key': 'secret' },
  }).start();
  const nodeId = (cluster.findController()!.nodeId % 3) + 1;
  cluster.partition([nodeId]);
  return { cluster, sim: cluster.node(nodeId).sim };
}

it('responds REQUEST_TIMED_OUT to each version of each forwarded API, and keeps the connection', () => {
  const { cluster, sim } = isolatedBroker();
  const sent = apis.flatMap((api, apiKey) => {
    const served = api === undefined ? undefined : servedApis.find(apiKey, false);
    // Delegation tokens need an authenticated client, so the broker refuses them itself.
    if (served?.isForwardable !== true || api!.name.endsWith('DelegationToken')) return [];
    return [served.minVersion, served.maxVersion].map((version) => {
      const connection = sim.connect();
      connection.sendAny(api!.name as ApiName, version, REQUESTS[api!.name] ?? {});
      return { name: `${api!.name} v${version}`, connection };
    });
  });
  expect(sent.length).toBeGreaterThan(30);
  cluster.runFor(65_000);
  for (const { name, connection } of sent) {
    expect(connection.isClosed, name).toBe(false);
    expect(JSON.stringify(connection.replies[0]?.body), name).toContain(
      `"errorCode":${ErrorCode.REQUEST_TIMED_OUT}`,
    );
  }
});

it('keeps the results of locally validated config resources when forwarding times out', () => {
  const { cluster, sim } = isolatedBroker();
  const connection = sim.connect();
  const otherBroker = { resourceType: BROKER_LOGGER, resourceName: '99', configs: [] };
  connection.send('IncrementalAlterConfigs', 1, { resources: [otherBroker, ...resources] });
  cluster.runFor(65_000);
  expect(connection.replies[0]?.body).toMatchObject({
    responses: [
      { errorCode: ErrorCode.INVALID_REQUEST },
      { errorCode: ErrorCode.REQUEST_TIMED_OUT },
    ],
  });
});
