// Tests the step of the GitHub Action, with the environment variables that a runner sets.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { run } from '../../support/run.js';
import { checkClient, expectEqual } from './container.js';

const directory = fileURLToPath(new URL('../../../docker/action/', import.meta.url));

export const actionCases = [
  { name: 'the GitHub Action', run: runStep },
  { name: 'the GitHub Action with an audit', run: runAuditedStep },
  { name: 'the GitHub Action with containers', run: runContainerSteps },
];

const WITH_SERVICES = {
  INPUT_TOPICS: 'topics.json',
  INPUT_SCHEMA_REGISTRY: 'true',
  INPUT_REST: 'true',
  INPUT_CONNECT: 'false',
  INPUT_STRICT: 'false',
};

async function runStep() {
  const temporary = mkdtempSync(join(tmpdir(), 'odradek-action-'));
  const [output, environment] = ['output', 'environment'].map((name) => join(temporary, name));
  const pids = [];
  try {
    // One job can start two brokers.
    writeFileSync(join(temporary, 'topics.json'), '{ "seeded": { "partitions": 2 } }');
    for (const inputs of [{}, WITH_SERVICES]) {
      for (const path of [output, environment]) writeFileSync(path, '');
      await startBroker({ temporary, output, environment }, inputs, pids);
    }
  } finally {
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    rmSync(temporary, { recursive: true, force: true });
  }
}

async function runAuditedStep() {
  const temporary = mkdtempSync(join(tmpdir(), 'odradek-action-'));
  const summary = join(temporary, 'summary');
  const env = {
    GITHUB_ACTION_PATH: directory,
    GITHUB_STEP_SUMMARY: summary,
    RUNNER_TEMP: temporary,
    ODRADEK_PORT: '0',
    ODRADEK_CONFIG: '',
    INPUT_RUN: 'echo "$KAFKA_BROKERS" > address',
    INPUT_AUDIT: 'true',
    INPUT_FAIL_ON: 'risk,untested',
    INPUT_OPTIONS: '--junit=the report.xml\r\n',
  };
  try {
    await run(join(directory, 'start.sh'), [], { cwd: temporary, env, exitCode: 1 });
    assert.match(readFileSync(join(temporary, 'address'), 'utf8'), /^127\.0\.0\.1:\d+/);
    assert.match(readFileSync(summary, 'utf8'), /not tested/);
    assert.match(readFileSync(join(temporary, 'the report.xml'), 'utf8'), /failures="1"/);
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

async function runContainerSteps() {
  const cwd = mkdtempSync(join(tmpdir(), 'odradek-action-'));
  const env = {
    GITHUB_ACTION_PATH: directory,
    RUNNER_TEMP: cwd,
    ODRADEK_PORT: '0',
    ODRADEK_CONFIG: '',
    INPUT_RUN: 'echo "$SCHEMA_REGISTRY_URL" > address',
  };
  const step = (inputs, exitCode) =>
    run(join(directory, 'start.sh'), [], { cwd, env: { ...env, ...inputs }, exitCode });
  try {
    // The tests would never see this registry.
    await step(
      {
        INPUT_TESTCONTAINERS: 'true',
        INPUT_SCHEMA_REGISTRY: 'true',
        DOCKER_HOST: `unix://${cwd}/none.sock`,
      },
      1,
    );
    const services = { kafka: { image: 'redpandadata/redpanda', ports: [9092, 8081] } };
    writeFileSync(join(cwd, 'the stack.yaml'), JSON.stringify({ services }));
    await step({ INPUT_COMPOSE: 'the stack.yaml' }, 0);
    assert.match(readFileSync(join(cwd, 'address'), 'utf8'), /^http:/);
    await step({ INPUT_SHORT_WAITS: 'true', INPUT_RUN: 'test "$ODRADEK_SHORT_WAITS" = true' }, 0);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

async function startBroker({ temporary, output, environment }, inputs, pids) {
  await run(join(directory, 'start.sh'), [], {
    cwd: temporary,
    env: {
      ...inputs,
      GITHUB_ACTION_PATH: directory,
      GITHUB_OUTPUT: output,
      GITHUB_ENV: environment,
      RUNNER_TEMP: temporary,
      ODRADEK_PORT: '0',
      ODRADEK_CONFIG: 'num.partitions=3\n\ngroup.initial.rebalance.delay.ms=0\n',
    },
  });
  const outputs = Object.fromEntries(
    readFileSync(output, 'utf8')
      .trim()
      .split('\n')
      .map((line) => line.split('=')),
  );
  pids.push(Number(outputs['pid']));
  const address = outputs['bootstrap-servers'];
  const { 'schema-registry-url': registry, 'rest-url': rest } = outputs;
  const hasServices = inputs === WITH_SERVICES;
  const urls = hasServices ? `SCHEMA_REGISTRY_URL=${registry}\nKAFKA_REST_URL=${rest}\n` : '';
  expectEqual(
    'environment',
    readFileSync(environment, 'utf8'),
    `KAFKA_BOOTSTRAP_SERVERS=${address}\n${urls}`,
  );
  if (hasServices) {
    const { partitions } = await (await fetch(`${rest}/topics/seeded`)).json();
    expectEqual('partitions', partitions.length, 2);
  }
  await checkClient(address);
}
