// Follows the published README's quick start in a shell, and compares the output with the page. Only the ports differ.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../../support/process/child.js';
import { installDebianPackages, temporaryDirectory } from '../../support/run.js';
import { run } from './project.js';
import { publishedText } from './published.js';

/** The reader's own suite, which knows nothing of Odradek. */
const SUITE = `import { test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';

test('an order is sent', async () => {
  const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',');
  const producer = new Kafka({ brokers, logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'one pizza' }] });
  await producer.disconnect();
});
`;

/** Masks what differs between runs: ports, the data directory and durations. */
function linesOf(output) {
  return output
    .replace(/127\.0\.0\.1:\d+/g, 'ADDRESS')
    .replace(/(?<=data in ).*(?=odradek-data)|(?<=\()[\d.]+ms/g, '')
    .split('\n')
    .filter((line) => line !== '');
}

function stepsOf(readme) {
  const [section] = /^## Quick start$.*?^## /ms.exec(readme);
  return [...section.matchAll(/^```console\n(.*?)^```/gms)]
    .flatMap(([, code]) => code.split(/^\$ /m).slice(1))
    .map((step) => {
      const [command, ...output] = step.split('\n');
      return { command, shown: linesOf(output.join('\n')) };
    });
}

function findMissing(shown, output) {
  return shown.filter((line) => !linesOf(output).includes(line));
}

async function createProject(env) {
  const cwd = temporaryDirectory('project');
  const scripts = { test: 'node --test --test-reporter=spec suite.mjs' };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ private: true, scripts }));
  writeFileSync(join(cwd, 'suite.mjs'), SUITE);
  await run('npm', ['install', 'kafkajs'], { cwd, env });
  return cwd;
}

/** `env` must name the registry that has Odradek. Resolves to the reader's project, which has installed it. */
export async function followQuickStart(env) {
  await installDebianPackages('kcat');
  const [install, start, ...steps] = stepsOf(publishedText('README.md'));
  assert.match(start.command, /^npx odradek start\b/);
  const cwd = await createProject(env);
  await run('sh', ['-ec', install.command], { cwd, env });
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'));
  const broker = new Child('sh', ['-c', `${start.command} --port=0 --admin-port=0 --with-stdin`], {
    cwd,
    env: { ...Object.fromEntries(inherited), ...env },
  });
  try {
    const [address] = await broker.serving();
    await broker.until(
      "the README's lines",
      () => findMissing(start.shown, broker.output).length === 0,
    );
    for (const { command, shown } of steps) {
      const line = command.replaceAll('127.0.0.1:9092', address);
      const output = await run('sh', ['-ec', line], { cwd, env: { ...env, NO_COLOR: '1' } });
      assert.deepEqual(findMissing(shown, output), [], `${command}\n${output}`);
    }
    // The native codecs are the only part that npm installs separately.
    const odradek = (...args) => run('npx', ['odradek', ...args, '-b', address], { cwd, env });
    await odradek('produce', 'compressed', '-z', 'lz4', 'one pizza');
    assert.match(
      await odradek('consume', 'compressed', '--from-beginning', '--exit'),
      /^one pizza$/m,
    );
  } finally {
    broker.child.stdin.end();
  }
  assert.equal(await broker.ended, 0);
  return cwd;
}
