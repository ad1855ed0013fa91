/** The programs that format and start the Kafka broker of a replaced container. */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path/posix';
import { parseProperties } from '../../base/text/properties.ts';
import { unsupported } from '../../interpreter/process.ts';
import { matchArgs } from '../../interpreter/utilities.ts';
import { DEFAULT_PORT } from '../../protocol/config/endpoints.ts';
import { KAFKA_ENTRY_POINT } from '../image/images.ts';
import { type Process, runServer, startupOf } from './process.ts';
import { parseScramUsers } from './scram-users.ts';

/** The file that Confluent's `configure` generates from the variables. */
const GENERATED_CONFIG = '/etc/kafka/kafka.properties';

/** The `run` scripts of Apache's and Confluent's images pass each argument to `export`. */
export function runKafka(args: readonly string[], process: Process): Promise<number> {
  const environment = new Map(process.environment);
  for (const arg of args) {
    const [name, value] = matchArgs(KAFKA_ENTRY_POINT, /^([A-Za-z_]\w*)(?:=(.*))?$/s, [arg]);
    if (value !== undefined) environment.set(name!, value);
  }
  return runServer({}, { ...process, environment });
}

export function kafkaServerStart(
  [file = '', ...options]: readonly string[],
  process: Process,
): Promise<number> {
  const path = resolve(process.directory, file);
  const isOwn = path !== GENERATED_CONFIG && process.machine.files.has(path);
  const isKnown = options.every((it, at) =>
    at % 2 === 0 ? it === '--override' : it.includes('='),
  );
  if (!isKnown || (!isOwn && path !== GENERATED_CONFIG))
    throw unsupported(`kafka-server-start ${file}`);
  const pairs = options
    .filter((_, at) => at % 2 === 1)
    .map((it) => it.split(/=(.*)/s) as [string, string]);
  const overrides = new Map(pairs);
  if (!isOwn) return runServer({ overrides }, process);
  const configs = new Map([...parseProperties(process.machine.files.readText(path)), ...overrides]);
  // Unlike an image's entry point, Kafka does not derive its listeners from the advertised ones.
  if (configs.has('advertised.listeners') && !configs.has('listeners'))
    overrides.set('listeners', `PLAINTEXT://:${configs.get('port') ?? DEFAULT_PORT}`);
  return runServer({ configFile: path, overrides }, process);
}

export function kafkaStorage(args: readonly string[], process: Process): number {
  if (args[0] === 'random-uuid') {
    process.out(`${randomBytes(16).toString('base64url').replace(/^-/, 'A')}\n`);
    return 0;
  }
  if (args[0] !== 'format') throw unsupported(`kafka-storage ${args[0]}`);
  const words = args.slice(1).flatMap((it) => (it.startsWith('--') ? it.split(/=(.*)/s, 2) : it));
  for (let option = words.shift(); option !== undefined; option = words.shift()) {
    if (option === '-t' || option === '--cluster-id')
      startupOf(process).format(words.shift() ?? '');
    else if (option === '-S' || option === '--add-scram')
      process.machine.addUsers(parseScramUsers(words.shift() ?? ''));
    else if (option === '-c' || option === '--config') words.shift();
    else if (!/^(?:-[gs]|--ignore-formatted|--standalone)$/.test(option))
      throw unsupported(`kafka-storage format ${option.split('=')[0]}`);
  }
  return 0;
}
