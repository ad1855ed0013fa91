/** Compose replaces `$HOST` in a script before the container's shell sees it. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

beforeAll(buildProgram);
afterEach(killAll);

it('a script with an empty variable in an address fails with the cause, and the advice works', async () => {
  const cwd = temporaryDirectory('project');
  const script = [
    '$$SERVER:$$NUMBER',
    '$SERVER:9092',
    'kafka:$NUMBER',
    '$SERVER:$NUMBER',
    '$SERVER',
    '"$SERVER"',
  ]
    .map((it) => `kafka-topics.sh --bootstrap-server ${it} --create --topic orders`)
    .join('; ');
  const kafka = {
    image: 'bitnami/kafka:3.7',
    ports: ['127.0.0.1::9094'],
    environment: {
      KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092,HOST://localhost:9094',
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT',
    },
  };
  const environment = { SERVER: 'kafka', NUMBER: 9092 };
  const init = { image: kafka.image, environment, command: ['sh', '-c', script] };
  writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify({ services: { kafka, init } }));
  const program = new Odradek(['start', '--compose', '--memory'], { cwd });
  await once(program.child, 'close');
  for (const text of [
    "write $$SERVER for the container's own variable",
    'Created topic orders',
    'the address ":9092" has no host: is a variable empty?',
    'the address "kafka:" has no port',
    'the address ":" has no host',
    'the address is missing before --create: is a variable empty?',
    'an empty string is not a valid broker address',
  ])
    expect(program.output).toContain(text);
  expect(program.child.exitCode).toBe(1);
});
