/** `odradek schema-registry` as a process. */
import { afterEach, beforeAll, expect, it, vi } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { sendRequest } from '../../schema-registry/registry-client.ts';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

beforeAll(buildProgram);
afterEach(killAll);

it('a standalone registry with --acls lets only authorized users register a schema', async () => {
  await using broker = await startBroker({
    port: 0,
    users: { root: 'root-secret', bob: 'bob-secret' },
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:root',
    },
  });
  const connection = ['-b', broker.bootstrapServers, '--user', 'root:root-secret'];
  const program = new Odradek(['schema-registry', '--acls', '--port', '0', ...connection]);
  const address = /schema registry on (\S+)/;
  await vi.waitFor(() => expect(program.output).toMatch(address), 120_000);
  const registerAs = (user: string) =>
    sendRequest(
      { url: address.exec(program.output)![1]! },
      'POST /subjects/orders-value/versions',
      { schema: '"string"' },
      { authorization: `Basic ${btoa(`${user}:${user}-secret`)}` },
    );
  expect(await registerAs('bob')).toMatchObject({ status: 403, body: { error_code: 40301 } });
  expect(await registerAs('root')).toMatchObject({ status: 200, body: { id: 1 } });
});
