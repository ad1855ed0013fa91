/** Which brokers turn `odradek.fetch.early.response` on. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type NodeOptions, nodeProperties } from '../../src/start/node-properties.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const KEY = 'odradek.fetch.early.response';
const directory = temporaryDirectory();
const configFile = join(directory, 'server.properties');
writeFileSync(configFile, 'num.partitions=2\n');

it.each<[string, NodeOptions, string | undefined]>([
  ['a local broker', {}, 'auto'],
  ['a local broker that turns it off', { overrides: new Map([[KEY, 'false']]) }, 'false'],
  ['strict mode', { strict: true }, undefined],
  ['strict mode that turns it on', { strict: true, overrides: new Map([[KEY, 'true']]) }, 'true'],
  ['a properties file', { configFile }, undefined],
  ['a container', { isContainer: true }, undefined],
  ['process.roles', { overrides: new Map([['process.roles', 'broker']]) }, undefined],
  ['a recording with a size limit', { recordMegabytes: 10 }, undefined],
])('early Fetch responses in %s', (_name, options, value) => {
  expect(nodeProperties(options).get(KEY)).toBe(value);
});
