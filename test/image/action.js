// Tests the step of the GitHub Action, with the environment variables that a runner sets.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { run } from '../support/run.js';
import { checkClient, expectEqual } from './container.js';

const directory = fileURLToPath(new URL('../../docker/action/', import.meta.url));

export const actionCases = [{ name: 'the GitHub Action', run: runStep }];

async function runStep() {
  const temporary = mkdtempSync(join(tmpdir(), 'odradek-action-'));
  const [output, environment] = ['output', 'environment'].map((name) => join(temporary, name));
  const pids = [];
  try {
    // One job can start two brokers.
    for (let i = 0; i < 2; i++) {
      for (const path of [output, environment]) writeFileSync(path, '');
      await startBroker(temporary, output, environment, pids);
    }
  } finally {
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    rmSync(temporary, { recursive: true, force: true });
  }
}

async function startBroker(temporary, output, environment, pids) {
  await run(join(directory, 'start.sh'), [], {
    env: {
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
  expectEqual(
    'environment',
    readFileSync(environment, 'utf8'),
    `KAFKA_BOOTSTRAP_SERVERS=${address}\n`,
  );
  await checkClient(address);
}
