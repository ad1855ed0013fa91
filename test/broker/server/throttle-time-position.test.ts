import { describe, expect, it } from 'vitest';
import { servedApis } from '../../../src/broker/server/apis.ts';
import { apis } from '../../../src/protocol/api-keys.ts';

/** Returns whether the decoder's first read is an int32 that becomes throttleTimeMs. */
function isThrottleTimeFirst(
  read: (reader: unknown, version: number) => { throttleTimeMs: number },
  version: number,
): boolean {
  const calls: (string | symbol)[] = [];
  const reader = new Proxy(
    {},
    {
      get: (_, method) => () => {
        calls.push(method);
        if (method === 'int32' && calls.length === 1) return 4242;
        return method === 'compactString' || method === 'string' ? '' : 0;
      },
    },
  );
  return read(reader, version).throttleTimeMs === 4242;
}

describe('throttleTimeFirstSince', () => {
  it('throttleTimeFirstSince covers exactly those forwarded responses that begin with throttleTimeMs', async () => {
    for (const [apiKey, api] of apis.entries()) {
      if (api === undefined || servedApis.find(apiKey, false)?.isForwardable !== true) continue;
      const { name, minVersion, maxVersion } = api;
      const kebab = name.replace(/([a-z])([A-Z])/g, '$1-$2').toLowerCase();
      const { [`read${name}Response`]: read } = await import(
        `../../../src/protocol/generated/${kebab}.ts`
      );
      for (let version = minVersion; version <= maxVersion; version++) {
        const { throttleTimeFirstSince } = servedApis.get(apiKey);
        const isFirst = isThrottleTimeFirst(read, version);
        expect(version >= throttleTimeFirstSince, `${name} ${version}`).toBe(isFirst);
      }
    }
  });
});
