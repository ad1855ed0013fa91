/** The commands of `rpk` that do not use the Kafka protocol: `registry schema create` and `cluster config set`. */
import { extname } from 'node:path/posix';
import { parseArgs } from 'node:util';
import { decodeText } from '../../base/text/decode-text.ts';
import { readFile, unsupported } from '../../interpreter/process.ts';
import { NeedsDockerError } from '../errors.ts';
import { ALWAYS_ON, CONFIG_BY_PROPERTY } from '../image/redpanda-options.ts';
import { curl } from './http-clients.ts';
import { findEndpoint, type Process } from './process.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.avsc': 'avro',
  '.avro': 'avro',
  '.proto': 'protobuf',
  '.json': 'json',
};
const DEFAULTS: Readonly<Record<string, string>> = {
  'auto.create.topics.enable': 'true',
  'num.partitions': '1',
  'default.replication.factor': '1',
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
  const body = JSON.stringify({ schemaType, schema: decodeText(readFile(path, process)) });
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

/** Succeeds if the broker already has the value. Kafka cannot change the commonest of these configs while it runs. */
async function setProperty(
  operands: readonly string[],
  admin: string,
  process: Process,
): Promise<number> {
  const [property = '', value, other] = operands.flatMap((it) => it.split('='));
  const [host = '', port = '9644'] = admin.replace(/^http:\/\//, '').split(/[:,]/);
  const launch = findEndpoint(host, port, process)?.launch;
  if (launch === undefined) throw new NeedsDockerError(`it finds no admin API at ${host}:${port}`);
  const key = CONFIG_BY_PROPERTY.get(property);
  if (ALWAYS_ON.test(property) && value === 'true' && other === undefined) return 0;
  if (key === undefined || other !== undefined)
    throw unsupported(`rpk cluster config set ${property}`);
  if (value === (launch.nodes.config.staticProperties.get(key) ?? DEFAULTS[key])) return 0;
  throw new NeedsDockerError(
    `it changes ${property}, which Odradek sets only at startup: add --override ${key}=${value}`,
  );
}
