// Runs HTTP clients against an Odradek REST proxy and schema registry, both connected to the broker under test.
import { join } from 'node:path';
import { startTarget } from '../../../support/process/target.js';
import { withOwnServer } from './own-server.js';

export async function runRestSuite(context, programs) {
  context.server = await startTarget(context.target, join(context.directory, 'data'));
  await withOwnServer(context, ['schema-registry', '--log-level', 'warn'], async (registry) => {
    await withOwnServer(context, ['rest', '--schema-registry-url', registry], async (url) => {
      const environment = { REST: url };
      for (const [command, args] of programs) await context.runProgram(command, args, environment);
    });
  });
}
