/**
 * Compares ACL responses with those recorded from Apache Kafka 4.4.0. To record them again, start a single Apache Kafka
 * node with id 1 and `ACL_CONFIGS`, and run this with KAFKA_PORT set to its port. For KAFKA_CONTROLLER_PORT, start one
 * without `allow.everyone.if.no.acl.found`, so that its controller denies everything.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { servedApis } from '../../../../src/broker/server/apis.ts';
import { startBroker } from '../../../../src/index.ts';
import { apiName } from '../../../../src/protocol/api-keys.ts';
import { type ApiName, decodeResponse, encodeRequest } from '../../../simulator/messages.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { TcpClient } from '../../../support/tcp-client.ts';
import { ACL_CONFIGS, AclConversation, withoutRequestDescription } from './acl-conversation.ts';
import { clusterRows, controllerRows } from './auth-table.ts';

const fixture = new URL('../../../fixtures/acls/conversation.txt', import.meta.url);
const controllerFixture = new URL('../../../fixtures/acls/controller.txt', import.meta.url);

function linesOf(file: URL): string[] {
  return readFileSync(file, 'utf8').trimEnd().split('\n');
}

it('responds to ACL requests and denials like Apache Kafka', async () => {
  const kafkaPort = process.env['KAFKA_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await AclConversation.hold(Number(kafkaPort));
    writeFileSync(fixture, `${lines.join('\n')}\n`);
    return;
  }
  const broker = await startBroker({ port: 0, memory: true, config: ACL_CONFIGS });
  try {
    expect(await AclConversation.hold(broker.listeners[0]!.port)).toEqual(linesOf(fixture));
  } finally {
    await broker.stop();
  }
});

/** Sends a request and returns the response, or null if the connection was closed. */
type Ask = (apiName: ApiName, version: number, request: object) => Promise<unknown>;

/** Sends each controller API that can be denied as a whole, in its oldest and newest version. */
async function askController(ask: Ask): Promise<string[]> {
  const answers: string[] = [];
  const isToAlter = (need: string): boolean => /^ALTER(_CONFIGS)? /.test(need);
  const asked = [...controllerRows, ...clusterRows.filter(({ needs }) => isToAlter(needs[0]!))];
  for (const { apiKey, request } of asked) {
    const api = servedApis.advertised(true).find((it) => it.apiKey === apiKey);
    if (api === undefined) continue;
    const name = apiName(apiKey) as ApiName;
    for (const version of [api.minVersion, api.maxVersion]) {
      const answer = (await ask(name, version, request)) ?? 'closed';
      answers.push(`${name} v${version} ${withoutRequestDescription(JSON.stringify(answer))}`);
    }
  }
  return answers;
}

it('denies requests on a controller listener like Apache Kafka', async () => {
  const kafkaPort = process.env['KAFKA_CONTROLLER_PORT'];
  if (kafkaPort !== undefined) {
    const lines = await askController(async (name, version, request) => {
      const client = await TcpClient.open(Number(kafkaPort));
      const reply = await client.exchange(encodeRequest(name, version, request, 1));
      await client.close();
      return reply === null ? null : decodeResponse(name, version, reply);
    });
    writeFileSync(controllerFixture, `${lines.join('\n')}\n`);
    return;
  }
  const sim = new SimBroker({
    properties: { ...ACL_CONFIGS, 'allow.everyone.if.no.acl.found': 'false' },
  });
  const connection = sim.connect('CONTROLLER');
  const lines = await askController(async (name, version, request) =>
    sim.requestAny(connection, name, version, request),
  );
  expect(lines).toEqual(linesOf(controllerFixture));
});
