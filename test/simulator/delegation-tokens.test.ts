/**
 * Tests delegation tokens in a cluster: any broker creates one, every broker authenticates its holder, and a new
 * controller expires it.
 */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { ApiName, PartialRequest, ResponseOf } from './messages.ts';
import { authenticateVia, type SendRequest } from './sasl-exchange.ts';
import { SimCluster } from './sim-cluster.ts';

const PROPERTIES = {
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'listener.name.sasl.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="a";',
  'delegation.token.secret.key': 'secret',
  'delegation.token.expiry.check.interval.ms': '5000',
};

/** Opens a new connection to the node's SASL listener. */
function askOn(cluster: SimCluster, nodeId: number): SendRequest {
  const connection = cluster.node(nodeId).sim.connect('SASL');
  return <A extends ApiName>(
    apiName: A,
    version: number,
    request: PartialRequest<A>,
  ): ResponseOf<A> => {
    connection.send(apiName, version, request);
    const isOver = (): boolean => connection.replies.length > 0 || connection.isClosed;
    cluster.runUntil(isOver, `the reply to ${apiName}`);
    return connection.takeReply(apiName);
  };
}

describe('a delegation token in a cluster', () => {
  it.each([1, 2, 3])(
    'a delegation token is created through any broker and is valid until it expires (seed %i)',
    (seed) => {
      const cluster = new SimCluster({
        seed,
        hasSaslListener: true,
        properties: PROPERTIES,
      }).start();
      const controllerId = cluster.findController()!.nodeId;
      const others = cluster.nodes.map(({ nodeId }) => nodeId).filter((id) => id !== controllerId);
      const [first, second] = others as [number, number];
      const alice = askOn(cluster, first);
      expect(
        authenticateVia(alice, { mechanism: 'PLAIN', name: 'alice', password: 'a' }).errorCode,
      ).toBe(0);
      const request = { ownerPrincipalName: null, ownerPrincipalType: null, renewers: [] };
      const token = alice('CreateDelegationToken', 3, { ...request, maxLifetimeMs: 60_000 });
      expect(token.errorCode).toBe(0);
      const credentials = {
        mechanism: 'SCRAM-SHA-256',
        name: token.tokenId,
        password: token.hmac.toString('base64'),
        isToken: true,
      };
      const logInTo = (nodeId: number): number =>
        authenticateVia(askOn(cluster, nodeId), credentials).errorCode;
      // The brokers learn of the token shortly afterwards.
      const isKnownTo = (id: number): boolean =>
        cluster.node(id).sim.broker.image.delegationTokens.has(token.tokenId);
      cluster.runUntil(() => others.every(isKnownTo), 'the token on every broker');
      expect(others.map(logInTo)).toEqual([0, 0]);
      cluster.kill(controllerId);
      cluster.runUntil(() => cluster.findController() !== undefined, 'another controller');
      const { hmac } = token;
      const asked = { hmac, expiryTimePeriodMs: 10_000 };
      expect(alice('ExpireDelegationToken', 2, asked).errorCode).toBe(0);
      expect(logInTo(second)).toBe(0);
      cluster.runFor(10_500);
      expect(logInTo(second)).toBe(ErrorCode.SASL_AUTHENTICATION_FAILED);
      cluster.runUntil(() => !isKnownTo(second), 'the end of the token');
    },
  );
});
