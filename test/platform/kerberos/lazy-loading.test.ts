import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const SOURCES = new URL('../../../src/', import.meta.url);
const STATIC_IMPORT =
  /^(?:import|export) (?!type )[^;]*? from '[^']*(?:\/kerberos\/|\/(?:kerberos-worker|spnego)\.ts)/m;

it('the Kerberos code is reached only by dynamic imports, so that other brokers and clients do not load it', () => {
  const importers = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => path.endsWith('.ts'))
    .filter((path) => STATIC_IMPORT.test(readFileSync(new URL(path, SOURCES), 'utf8')));
  expect(importers.sort()).toEqual([
    'broker/runtime/kerberos-worker.ts',
    'connect/connectors/hdfs/spnego.ts',
  ]);
});
