/** The examples of the manual, and what the built entry point loads. They import the built package. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import * as fraud from '../../docs/examples/streams/fraud-alert.js';
import * as regions from '../../docs/examples/streams/users-per-region.js';
import { startTestBroker } from '../../src/testing/index.ts';
import { Odradek } from '../support/process/odradek.js';

const root = fileURLToPath(new URL('../..', import.meta.url));

it('word count runs as a program, and ends cleanly on SIGTERM', async () => {
  const records = [{ value: 'To be or' }, { value: 'not to be' }];
  const kafka = await startTestBroker({
    timeoutMs: 120_000,
    topics: { lines: { records }, counts: {} },
  });
  onTestFinished(() => kafka.stop());
  const script = 'docs/examples/streams/word-count.js';
  const program = new Odradek([kafka.bootstrapServers], { script, cwd: root });
  onTestFinished(() => program.kill());
  const counts = await kafka.records('counts', {
    count: 4,
    decode: (bytes) => Number(bytes.readBigInt64BE()),
  });
  expect(Object.fromEntries(counts.map(({ key, value }) => [key, value]))).toEqual({
    to: 2,
    be: 2,
    or: 1,
    not: 1,
  });
  expect(await program.stop()).toBe(0);
  expect(kafka.audit()).toMatchObject({ losses: [], risks: [] });
});

it('users per region follows moves and deletions', async () => {
  const test = regions.app.test({ partitions: 3 });
  const user = (name, region) => ({ key: name, value: region && { name, region } });
  await test.send(regions.users, [
    user('ann', 'eu'),
    user('bob', 'eu'),
    user('cy', 'us'),
    user('ann', 'us'),
    user('cy', null),
  ]);
  await test.crash();
  expect(
    test
      .store(regions.sizes)
      .entries()
      .map(({ key, value }) => [key, value]),
  ).toEqual([
    ['eu', 1],
    ['us', 1],
  ]);
});

it('the fraud alert is raised once, when the window has closed', async () => {
  const test = fraud.app.test();
  const pay = (key, country, minute) => ({ key, value: { country, paidAt: minute * 60_000 } });
  await test.send(fraud.payments, [
    pay('a', 'DE', 1),
    pay('a', 'FR', 2),
    pay('b', 'DE', 10),
    pay('a', 'US', 9),
  ]);
  expect(test.read(fraud.alerts)).toEqual([]);
  await test.send(fraud.payments, [pay('b', 'DE', 11)]);
  const value = { countries: ['DE', 'FR', 'US'], since: '1970-01-01T00:00:00.000Z' };
  expect(test.read(fraud.alerts)).toMatchObject([{ key: 'a', value }]);
});

it('the bundles of Streams and of the broker share no code', async () => {
  const bundles = readdirSync(`${root}/dist/bundle`).filter((name) => /\.c?js$/.test(name));
  const having = (text) =>
    bundles.filter((name) => readFileSync(`${root}/dist/bundle/${name}`, 'utf8').includes(text));
  const isOfStreams = (name) => /^streams[.-]/.test(name);
  expect(new Set(having('KSTREAM-JOINTHIS-').map(isOfStreams))).toEqual(new Set([true]));
  expect(new Set(having('replication-offset-checkpoint').map(isOfStreams))).toEqual(
    new Set([false]),
  );
  const script = "console.log(typeof require('odradek/streams').streams)";
  expect((await promisify(execFile)(process.execPath, ['-e', script], { cwd: root })).stdout).toBe(
    'function\n',
  );
});
