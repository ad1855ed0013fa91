/** Tests the REST proxy when it is started from the command line. */
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

beforeAll(buildProgram);
afterEach(killAll);

const MEMORY = ['start', '--port', '0', '--memory'];

/** Waits until the program's output matches the pattern, and returns the first capture group. */
async function printed(program: Odradek, pattern: RegExp): Promise<string> {
  await expect.poll(() => program.output, { timeout: 60_000 }).toMatch(pattern);
  return pattern.exec(program.output)![1]!;
}

it('uses the certificate, users and schema registry of the broker that embeds it', async () => {
  const secured = ['--tls', '--user', 'alice:secret'];
  const program = new Odradek([...MEMORY, '--rest', '0', '--schema-registry', '0', ...secured]);
  const url = await printed(program, /REST proxy on (https:\S+)/);
  const ca = readFileSync(await printed(program, /--tls-ca (\S+)/));
  const ask = (auth: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const headers = { 'content-type': 'application/vnd.kafka.avro.v2+json' };
      const options = { ca, auth, method: 'POST', headers };
      const asked = request(`${url}/topics/orders`, options, (response) => {
        let text = `${response.statusCode} `;
        response.on('data', (chunk) => {
          text += chunk;
        });
        response.on('end', () => resolve(text));
      });
      asked.on('error', reject);
      asked.end('{"value_schema": "\\"int\\"", "records": [{"value": 1}]}');
    });
  expect(await ask('alice:secret')).toMatch(/^200 .*"value_schema_id":1/);
  expect(await ask('alice:other')).toMatch(/^401 /);
  expect(await program.stop()).toBe(0);
});

it('runs standalone for an external broker', async () => {
  const broker = new Odradek(MEMORY);
  const [address] = await broker.serving();
  const proxy = new Odradek(['rest', '--port', '0', '--bootstrap-server', address!]);
  const url = await printed(proxy, /REST proxy on (\S+), for /);
  expect(await (await fetch(`${url}/topics`)).json()).toEqual([]);
  expect(await proxy.stop()).toBe(0);
});
