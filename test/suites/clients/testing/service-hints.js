// Checks that a failed wait has the same single cause for an order service's mistake, whichever library the service uses.
import assert from 'node:assert/strict';
import { Program } from '../../../support/process/program.js';
import { until } from '../../../support/until.js';
import { javaProgram, newNode, python } from '../installed.js';
import { tryCase } from '../run-case.js';

const timeoutMs = 60_000;
const CAUSES = {
  'dead-letter': /wrote 1 record to orders.DLT, with the error: no price$/,
  'too-large': /MESSAGE_TOO_LARGE.*; the transaction of billing-tx was then aborted$/,
  'other-topic': /invoice, .*Did you mean invoices\?$/,
  abort: /aborted the transaction of billing-tx, /,
  'no-commit': /^billing-tx has a transaction in invoices-0, /,
  latest: /^group billing .* started at the end of orders-0 and skipped offset 0, /,
  none: null,
};
const RESTARTS = { restart: /it sent producer id 0 and epoch 0, /, 'restart-fixed': null };

export async function runServiceHints(context) {
  const services = [
    ['platformatic', [newNode(), ['node/order-service.js']], { ...CAUSES, ...RESTARTS }],
    ['librdkafka', [python(), ['python/order_service.py']], CAUSES],
    ['java', javaProgram('OrderService'), CAUSES],
  ];
  for (const [client, command, causes] of services)
    for (const [mistake, cause] of Object.entries(causes)) {
      if (context.isShortForm && mistake !== 'too-large') continue;
      await tryCase(context, `service-${client}-${mistake}`, () => check(command, mistake, cause));
    }
}

async function check([command, args], mistake, cause) {
  const { startTestBroker } = await import('../../../../dist/testing/index.js');
  const topics = { orders: { records: [{ value: 'a' }] }, invoices: {}, 'orders.DLT': {} };
  const kafka = await startTestBroker({ topics, config: { 'message.max.bytes': 10_000 } });
  let isHandled = false;
  const onLine = ([word]) => {
    isHandled ||= word === 'handled';
    return false;
  };
  const environment = { BOOTSTRAP: kafka.bootstrapServers };
  const program = new Program(mistake, [command, [...args, mistake]], environment, onLine);
  try {
    const isOver = () => isHandled || (mistake === 'latest' && /skipped/.test(kafka.report()));
    await until(() => `the service: ${program.said.join(' ')}`, timeoutMs, isOver);
    if (cause === null) await kafka.records('invoices', { count: 1, timeoutMs });
    const { message } = await kafka
      .records('invoices', { count: 2, timeoutMs: 50 })
      .catch((it) => it);
    const lines = message.split('Possible causes:\n  ')[1]?.split('\n  ') ?? [];
    assert.equal(lines.length, cause === null ? 0 : 1, message);
    if (cause !== null) assert.match(lines[0], cause);
  } finally {
    await program.kill();
    await kafka.stop();
  }
}
