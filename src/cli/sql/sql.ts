/** `odradek sql`: translates the options, and prints the result of the query. */

import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import { NATURAL } from '../../schema/core/data/view.ts';
import { runQuery } from '../../sql/run-query.ts';
import { FEEDBACK, type OutputOptions } from '../output.ts';
import { parseStart } from '../records/consume-start.ts';
import type { Encoding } from '../records/record-text.ts';
import type { SchemaRecords } from '../records/schema-records.ts';
import type { RegistryOptions } from '../schemas/registry-client.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { type LoadOptions, loadTopic } from './load-topic.ts';
import { printResult } from './print-result.ts';

type SqlOptions = OutputOptions &
  RegistryOptions & {
    readonly csv?: boolean | undefined;
    readonly since?: string | undefined;
    readonly readUncommitted?: boolean | undefined;
    readonly schema?: boolean | undefined;
    readonly encoding: Encoding;
    readonly memoryMb: number;
  };

export async function runSql(client: Client, query: string, options: SqlOptions): Promise<void> {
  if (/^[\s;]*$/.test(query)) throw new UserError('the query is empty');
  const reading = await loadOptionsOf(options);
  const format = options.csv ? 'csv' : options.json ? 'json' : 'table';
  await withTemporaryDirectory((directory) =>
    runQuery(client, query, {
      directory,
      memoryMb: options.memoryMb,
      feedback: FEEDBACK,
      load: (connection, topic) => loadTopic(client, connection, topic, directory, reading),
      onResult: (result, onOutput) => printResult(result, format, onOutput),
    }),
  );
}

async function loadOptionsOf(options: SqlOptions): Promise<LoadOptions> {
  const { schema, registry, encoding, since } = options;
  if (schema !== true && registry !== undefined)
    throw new UserError('--registry requires --schema');
  if (schema === true && encoding !== 'utf8')
    throw new UserError('--encoding cannot be combined with --schema');
  return {
    start: parseStart({ since, exit: true }, Date.now()),
    isCommittedOnly: options.readUncommitted !== true,
    encoding,
    schemas: schema === true ? await openSchemas(options) : null,
  };
}

async function openSchemas(options: SqlOptions): Promise<SchemaRecords> {
  const { SchemaRecords } = await import('../records/schema-records.ts');
  const schemas = await SchemaRecords.open(options, NATURAL);
  // An undecoded record has no fields, so an aggregate would omit it.
  schemas.needsEverySchema = true;
  return schemas;
}
