/** Tests that every HTTP service decodes a JSON body by the same rule. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/index.ts';

let broker: Broker;
let topics = '';
const post = async (
  url: string,
  body: Buffer<ArrayBuffer>,
  type = 'application/json',
  method = 'POST',
) => (await fetch(url, { method, headers: { 'content-type': type }, body })).text();

beforeAll(async () => {
  broker = await startBroker({
    port: 0,
    schemaRegistry: true,
    rest: true,
    connect: true,
  });
  const clusters = `${broker.restUrl}/v3/clusters`;
  topics = `${clusters}/${(await (await fetch(clusters)).json()).data[0].cluster_id}/topics`;
  await post(topics, Buffer.from('{"topic_name":"t"}'));
});
afterAll(() => broker.stop());

it.each<[string, object, (body: Buffer<ArrayBuffer>) => Promise<string>, string]>([
  [
    'REST proxy v2',
    { records: [{ value: 'Kraków' }] },
    (body) => post(`${broker.restUrl}/topics/t`, body, 'application/vnd.kafka.json.v2+json'),
    '"offset":',
  ],
  [
    'REST proxy v3',
    { value: { type: 'STRING', data: 'Kraków' } },
    (body) => post(`${topics}/t/records`, body),
    '"offset":',
  ],
  [
    'registry',
    { schema: '{"type":"enum","name":"E","doc":"Kraków","symbols":["A"]}' },
    (body) => post(`${broker.schemaRegistryUrl}/subjects/s/versions`, body),
    '"id":',
  ],
  [
    'Connect worker',
    { 'connector.class': 'FileStreamSource', name: 'Kraków' },
    (body) =>
      post(
        `${broker.connectUrl}/connector-plugins/FileStreamSource/config/validate`,
        body,
        undefined,
        'PUT',
      ),
    '"value":"Kraków"',
  ],
])(
  'the %s refuses a body that is not UTF-8, and accepts a mark',
  async (_, body, send, success) => {
    const text = JSON.stringify(body);
    expect(await send(Buffer.from(text, 'latin1'))).toMatch(
      /"error_code":400.*line 1 is not valid UTF-8/,
    );
    for (const mark of ['', '\ufeff'])
      expect(await send(Buffer.from(mark + text))).toContain(success);
  },
);
