// Runs real serializers against an Odradek schema registry that is connected to the broker under test, which may be
// Apache Kafka. Serializers in other languages exchange records with Java's through the command in `JAVA_SERIALIZERS`.
import { join } from 'node:path';
import { startTarget } from '../../../support/process/target.js';
import { withOwnServer } from './own-server.js';

export async function runSchemaRegistrySuite(context, java, programs) {
  context.server = await startTarget(context.target, join(context.directory, 'data'));
  await withOwnServer(context, ['schema-registry', '--log-level', 'warn'], async (url) => {
    const environment = { SCHEMA_REGISTRY: url, JAVA_SERIALIZERS: JSON.stringify(java.flat()) };
    for (const [command, args] of [java, ...programs]) {
      await context.runProgram(command, args, environment);
    }
  });
}
