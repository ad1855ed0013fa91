// Runs the last release's examples for Connect: the plug-ins in its manual, and its pipeline.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { root, run, runVitest } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { samplesOf } from '../../sdk/workspace.js';

const PAGE = 'docs/connect/plugins.md';
const PIPELINE = 'docs/examples/connect';
const TIMEOUT_MS = 120_000;

/** These connectors use every plug-in on the page. Only a record without a key reaches the topic `counts`. */
const SOURCE = {
  name: 'counter',
  'connector.class': 'com.example.CounterConnector',
  topic: 'COUNTS',
  'interval.ms': 20,
  predicates: 'keyed',
  'predicates.keyed.type': 'HasKey',
  transforms: 'lower',
  'transforms.lower.type': 'com.example.LowerTopic',
  'transforms.lower.predicate': 'keyed',
  'transforms.lower.negate': true,
};
const SINK = {
  name: 'webhook',
  'connector.class': 'com.example.WebhookConnector',
  topics: 'counts',
};

/** Compiles the plug-ins against today's types, and runs them in today's package. */
export async function runPluginSamples(folder) {
  const samples = ['ts', 'js'].flatMap((language) =>
    samplesOf(join(folder, PAGE), language).map((code, at) => ({
      code,
      file: `${language}-${at}.${language}`,
    })),
  );
  const plugins = await compile(join(folder, 'plug-ins'), samples);

  const bodies = [];
  // The first response makes the sink throw a `RetriableError`.
  const server = createServer(async (request, response) => {
    bodies.push(await text(request).catch(String));
    response.writeHead(bodies.length === 1 ? 503 : 200).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const connectors = [SOURCE, { ...SINK, url: `http://127.0.0.1:${server.address().port}` }];
  const { startTestBroker } = createRequire(plugins[0])('odradek/testing');
  let kafka;
  try {
    const topics = { counts: { partitions: 1 } };
    kafka = await startTestBroker({
      topics,
      connect: { plugins, connectors },
      timeoutMs: TIMEOUT_MS,
    });
    await until('four requests from the sink', TIMEOUT_MS, async () => {
      // `ready` rejects with the trace of a failed task.
      for (const { name } of connectors) await kafka.connector(name).ready();
      return bodies.length >= 4;
    });
    assert.deepEqual(bodies.slice(0, 4), ['1', '1', '2', '3']);
  } finally {
    await kafka?.stop();
    server.close();
  }
}

/** Resolves to the paths of the JavaScript modules. */
async function compile(directory, samples) {
  mkdirSync(directory);
  for (const { file, code } of samples) writeFileSync(join(directory, file), code);
  const compilerOptions = { strict: true, module: 'nodenext', types: ['node'], skipLibCheck: true };
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  await run(join(root, 'node_modules/.bin/tsc'), ['-p', directory]);
  return samples.map(({ file }) => join(directory, file.replace(/\.ts$/, '.js')));
}

/** Runs the Connect suite's pipeline test, with real servers, on the release's files. That suite runs today's. */
export async function runPipelineExample(folder) {
  const totals = { passed: 0, failed: 0 };
  const suite = join(root, 'test/suites/connect/pipeline.suite.ts');
  await runVitest(totals, [suite], { PIPELINE_EXAMPLE: join(folder, PIPELINE) });
  assert.ok(totals.passed > 0 && totals.failed === 0, `${totals.failed} of its tests failed`);
}
