/** Tests `odradek start` with an embedded schema registry. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { sendRequest } from '../../schema-registry/registry-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

let directory = '';
beforeAll(buildProgram);
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(killAll);

async function registryOf(program: Odradek): Promise<{ readonly url: string }> {
  await program.serving();
  const pattern = /^odradek: schema registry on (\S+)$/m;
  await expect.poll(() => program.output, { timeout: 60_000 }).toMatch(pattern);
  return { url: pattern.exec(program.output)![1]! };
}

it('keeps its schemas with the data of the broker', async () => {
  const args = ['start', '--port', '0', '--schema-registry', '0', '--data-dir', directory];
  const before = new Odradek(args);
  const schema = { schema: '"int"' };
  expect(
    await sendRequest(await registryOf(before), 'POST /subjects/a/versions', schema),
  ).toMatchObject({
    body: { id: 1 },
  });
  expect(await before.stop()).toBe(0);
  const after = new Odradek(args);
  expect(await sendRequest(await registryOf(after), 'GET /subjects')).toMatchObject({
    body: ['a'],
  });
  expect(await after.stop()).toBe(0);
});

it('works in a container that cannot reach the advertised address of its broker', async () => {
  const env = {
    ...process.env,
    SCHEMA_REGISTRY_LISTENERS: 'http://0.0.0.0:0',
    KAFKA_LISTENERS: 'PLAINTEXT://127.0.0.1:0',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://127.0.0.1:1',
    KAFKA_LOG_DIRS: directory.replaceAll('\\', '/'),
  };
  const program = new Odradek(['start', '--container'], { env });
  const registered = await sendRequest(await registryOf(program), 'POST /subjects/a/versions', {
    schema: '"int"',
  });
  expect(registered).toMatchObject({ body: { id: 1 } });
  expect(await program.stop()).toBe(0);
});

it("is found through a cluster's broker process, and trusted with that broker's CA", async () => {
  const words = 'start --brokers 2 --port 0 --schema-registry 0 --tls --data-dir'.split(' ');
  const program = new Odradek([...words, directory]);
  const servers = await program.serving();
  await registryOf(program);
  const ca = readdirSync(directory, { recursive: true, encoding: 'utf8' }).find((it) =>
    it.endsWith('ca.pem'),
  )!;
  const file = join(directory, 'client.properties');
  const location = join(directory, ca).replaceAll('\\', '/');
  writeFileSync(
    file,
    `security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=${location}`,
  );
  const producing = runCommand([
    'produce',
    'a',
    '1',
    '--schema',
    '-b',
    servers.at(-1)!,
    '--command-config',
    file,
  ]);
  await expect(producing).rejects.toThrow("Subject 'a-value' not found");
  expect(await program.stop()).toBe(0);
});
