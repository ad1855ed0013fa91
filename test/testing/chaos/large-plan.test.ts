/** The plan that `odradek run --check` sends to a broker grows with the test suite. */
import { expect, it, onTestFinished } from 'vitest';
import { BrokerWatch } from '../../../src/testing/run/broker-watch.ts';
import { brokerWithApi } from '../launch-with-api.ts';

it('a broker accepts the plan for 500 streams with long names', async () => {
  const broker = await brokerWithApi({});
  onTestFinished(() => broker.stop());
  const outputs = Array.from({ length: 500 }, (_, at) => `${at}`.padStart(249, 't'));
  const names = outputs.map((topic) => `${topic} ${'c'.repeat(1000)}`);
  const targets = [names.map((name) => ({ name, position: 1 }))];
  const watch = new BrokerWatch({
    usual: [names.map((name) => ({ name, recordCount: 1, isOutput: true, isOneToOne: true }))],
    chaos: { seed: 0, fault: { type: 'rewind' }, only: null, outputs, targets },
    accept: [],
    note: expect.fail,
  });
  await watch.add({ name: null, adminUrl: broker.adminUrl! });
  expect(await watch.finish()).toMatchObject({ faults: [] });
});
