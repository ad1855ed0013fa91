/** The commands of `rpk` that do not use the Kafka protocol: `registry schema create` and `cluster config set`. */

import { extname } from 'node:path/posix';
import { parseArgs } from 'node:util';
import { RefusalError } from '../../interpreter/errors.ts';
import { unsupported } from '../../interpreter/process.ts';
import { clusterProperties } from '../../protocol/config/redpanda-properties.ts';
import { ClusterPropertyError } from '../errors.ts';
import { findPropertyRefusal, parseAssignment } from './cluster-property.ts';
import { curl } from './http-clients.ts';
import { findEndpoint, type Process } from './process.ts';
import { readTextFile } from './text-file.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.avsc': 'avro',
  '.avro': 'avro',
  '.proto': 'protobuf',
  '.json': 'json',
};
const TEXT = { type: 'string', multiple: true } as const;
const OPTIONS = {
  X: { ...TEXT, short: 'X' },
  brokers: TEXT,
  'api-urls': TEXT,
  schema: TEXT,
  type: TEXT,
  'no-confirm': { type: 'boolean' },
} as const;
const ADDRESS = /^(?:brokers|(?:admin|registry)\.hosts)=/;

/** Returns null for any other command. */
export function runRpkAdmin(args: readonly string[], process: Process): Promise<number> | null {
  if (!/registry schema create|cluster config set/.test(args.join(' '))) return null;
  const { values, positionals } = parseArgs({
    args: [...args],
    options: OPTIONS,
    allowPositionals: true,
  });
  const unknown = values.X?.find((it) => !ADDRESS.test(it));
  if (unknown !== undefined) throw unsupported(`rpk -X ${unknown.split('=')[0]}`);
  const setting = (key: string): string | undefined =>
    values.X?.find((it) => it.startsWith(`${key}=`))?.slice(key.length + 1) ??
    process.environment.get(`RPK_${key.toUpperCase().replace('.', '_')}`);
  // Without an address of its own, a service is expected on the first broker's host.
  const [brokerHost] = (values.brokers?.[0] ?? setting('brokers') ?? 'localhost').split(':');
  const operands = positionals.slice(3);
  if (positionals[0] === 'cluster')
    return setProperty(
      operands,
      values['api-urls']?.[0] ?? setting('admin.hosts') ?? brokerHost!,
      process,
    );
  const [path = ''] = values.schema ?? [];
  const schemaType = (values.type?.[0] ?? TYPES[extname(path)])?.toUpperCase();
  if (operands.length !== 1 || schemaType === undefined)
    throw unsupported('rpk registry schema create without a subject or a type');
  const body = JSON.stringify({ schemaType, schema: readTextFile(path, process) });
  const [registry] = (setting('registry.hosts') ?? `${brokerHost}:8081`).split(',');
  return curl(
    [
      '--fail-with-body',
      '--json',
      body,
      `${registry}/subjects/${encodeURIComponent(operands[0]!)}/versions`,
    ],
    process,
  );
}

/** Succeeds if the broker already has the value. */
async function setProperty(
  operands: readonly string[],
  admin: string,
  process: Process,
): Promise<number> {
  const [host = '', port = '9644'] = admin.replace(/^http:\/\//, '').split(/[:,]/);
  const launch = findEndpoint(host, port, process)?.launch;
  if (launch === undefined) throw new RefusalError(`it finds no admin API at ${host}:${port}`);
  const present = clusterProperties((key) => launch.nodes.config.text(key));
  const refusal = findPropertyRefusal(parseAssignment(operands), present);
  if (refusal !== null) throw new ClusterPropertyError(`it ${refusal}`);
  return 0;
}
