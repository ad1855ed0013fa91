import { once } from 'node:events';
import { truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { keySourceOf } from '../../../src/broker/runtime/oauthbearer/key-source.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const KEY_SET = '{"keys":[],"owner":"Köln"}';

it("an issuer's key set that is not UTF-8 is still read", async () => {
  const issuer = createServer((_, response) => {
    response.setHeader('connection', 'close').end(Buffer.from(KEY_SET, 'latin1'));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void issuer.close());
  await once(issuer, 'listening');
  const url = new URL(`http://127.0.0.1:${(issuer.address() as AddressInfo).port}`);
  expect(await keySourceOf(url).read()).toBe(KEY_SET);
});

it('a key set file above the limit is refused', async () => {
  const path = join(temporaryDirectory(), 'jwks.json');
  writeFileSync(path, KEY_SET);
  expect(await keySourceOf(pathToFileURL(path)).read()).toBe(KEY_SET);
  truncateSync(path, 9 * 2 ** 20);
  await expect(keySourceOf(pathToFileURL(path)).read()).rejects.toThrow('at most 8 MiB');
});
