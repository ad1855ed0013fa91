/** Reads the command line of `kcat` and the files that it names. A child process then produces, consumes or lists. */

import { parseArgs } from 'node:util';
import { decodeUtf8OrLatin1 } from '../../base/text/decode-text.ts';
import { decodeProperties } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { readFile, unsupported } from '../../interpreter/process.ts';
import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import { PEM_PROPERTIES } from '../../protocol/config/librdkafka-properties.ts';
import { jaasConfigText } from '../../protocol/sasl/jaas.ts';
import { PLAIN_MODULE, SCRAM_MODULE } from '../../protocol/sasl/login-modules.ts';
import { parseServers } from '../image/server-list.ts';
import type { Process } from './process.ts';
import { runOdradek, toolFileName, untilReachable } from './tools.ts';

type Mode = keyof typeof MODE_OPTIONS;

/** The child process gets this as JSON. */
export type KcatCall = {
  readonly mode: Mode;
  /** The last value of each option, by its letter. A flag has an empty value. */
  readonly options: Readonly<Record<string, string>>;
  readonly headers: readonly string[];
  readonly topics: readonly string[];
  /** The connection in Java's properties, and the librdkafka properties of `PLAIN_PROPERTY`. */
  readonly properties: Readonly<Record<string, string>>;
  /** The private copies of a producer's input. */
  readonly paths: readonly string[];
};

const WITH_VALUE = 'GtpbDKcmFXzkHof';
const COMMON_OPTIONS = 'bFXmqvu';
const MODE_OPTIONS = { G: 'CDKcefJZ', C: 'tpDKcoefJZ', P: 'tpDKczkHlTZe', L: 'tJ' } as const;
const VALUES: Readonly<Record<string, RegExp>> = {
  p: /^(?:-1|\d{1,9})$/,
  c: /^[1-9]\d*$/,
  D: /./s,
  z: /^(?:none|gzip|snappy|lz4|zstd)$/,
  o: /^(?:beginning|end|(?:-|s@)?\d{1,15})$/,
  f: /^(?:[^%]|%[tpokshTKS%])*$/,
};
const PLAIN_PROPERTY = new RegExp(
  '^(?:client.id=.*|security.protocol=.*|ssl.key.password=.*|acks=(?:all|-1)|enable.idempotence=true|' +
    'api.version.request=true|auto.offset.reset=(?:earliest|latest)|isolation.level=read_(?:un)?committed|' +
    'partitioner=(?:consistent|murmur2)_random)$',
);

export async function kcat(args: readonly string[], process: Process): Promise<number> {
  const types = Object.fromEntries(
    [...WITH_VALUE].map((short) => [short, { type: 'string' as const, short }]),
  );
  const { tokens, positionals } = parseArgs({
    args: [...args],
    options: types,
    strict: false,
    tokens: true,
  });
  const given = tokens.filter((it) => it.kind === 'option');
  const all = (letter: string): string[] =>
    given.flatMap((it) => (it.name === letter ? it.value! : []));
  const options: Record<string, string> = Object.fromEntries(
    given.map(({ name, value = '' }) => [name, value]),
  );
  const chosen = (Object.keys(MODE_OPTIONS) as Mode[]).find((it) => it in options);
  const mode = chosen ?? 'P';
  for (const { name, rawName, value } of given) {
    if (![mode, ...MODE_OPTIONS[mode], ...COMMON_OPTIONS].includes(name))
      throw unsupported(`kcat ${chosen ? `-${chosen} ` : ''}${rawName}`);
    if (WITH_VALUE.includes(name) && value === undefined)
      throw new UserError(`kcat: ${rawName} needs a value`);
    if (VALUES[name]?.test(value!) === false) throw unsupported(`kcat ${rawName} ${value}`);
  }
  const topics = mode === 'G' ? positionals : all('t').slice(-1);
  if (mode !== 'L' && topics.length === 0) throw new UserError('kcat: the topic is missing');
  if (positionals.length > 0 && !'GP'.includes(mode))
    throw new UserError('kcat: only -P takes files');
  if (positionals.length === 0) options['l'] = '';
  const inputs =
    mode !== 'P'
      ? []
      : (positionals.length > 0 ? positionals : ['-']).map((it) => readFile(it, process));
  // kcat would consume if its input were a terminal.
  if (chosen === undefined && inputs[0]!.length === 0)
    throw unsupported('kcat without -C, -G, -L or -P');
  const properties = translate(
    [
      ...configLines(options['F'], process),
      ...all('X'),
      ...all('b').map((it) => `bootstrap.servers=${it}`),
    ],
    process,
  );
  const servers = properties['bootstrap.servers'];
  if (!servers) throw new UserError('kcat: -b <broker,..> missing');
  const { kafka } = await untilReachable(servers, process);
  process.onTopicUse?.({ names: topics, kafka, isWrite: mode === 'P' });
  const call: KcatCall = {
    mode,
    options,
    headers: all('H'),
    topics,
    properties,
    paths: inputs.map((_, at) => toolFileName(at + 1)),
  };
  // Suites test their advertised listeners with kcat, so it reaches only what it would reach in Docker.
  const variables = { ODRADEK_ROUTES_FILE: process.machine.routesFile('routesOf') };
  return runOdradek(
    ['kcat', toolFileName(0)],
    [Buffer.from(JSON.stringify(call)), ...inputs],
    servers,
    process,
    variables,
  );
}

function configLines(named: string | undefined, process: Process): string[] {
  const { environment } = process;
  const path =
    named ?? environment.get('KCAT_CONFIG') ?? environment.get('KAFKACAT_CONFIG') ?? '/dev/null';
  return decodeProperties(readFile(path, process))
    .split('\n')
    .map((it) => it.trim())
    .filter((it) => /^[^#]/.test(it));
}

function translate(assignments: readonly string[], process: Process): KcatCall['properties'] {
  const properties: Record<string, string> = {};
  const login = new Map<string, string>();
  for (const text of assignments.map((it) => it.replace(/^topic\./, ''))) {
    const [key = '', value = ''] = text.split(/=(.*)/s);
    const ofPem = PEM_PROPERTIES.get(key);
    if (ofPem !== undefined) {
      properties[ofPem] = decodeUtf8OrLatin1(readFile(value, process));
      properties[ofPem.replace(/store\..*/, 'store.type')] = 'PEM';
    } else if (/^(?:bootstrap\.servers|metadata\.broker\.list)$/.test(key))
      properties['bootstrap.servers'] = parseServers(value)
        .map(({ host, port }) => hostAndPortText(host, port))
        .join();
    else if (/^sasl\.(?:username|password)$/.test(key)) login.set(key.slice('sasl.'.length), value);
    else if (/^sasl\.mechanisms?=(?:PLAIN|SCRAM-SHA-\d+)$/.test(text))
      properties['sasl.mechanism'] = value;
    else if (key === 'ssl.endpoint.identification.algorithm')
      properties[key] = value === 'none' ? '' : value;
    else if (PLAIN_PROPERTY.test(text)) properties[key] = value;
    else throw unsupported(`kcat -X ${key}`);
  }
  if (!/sasl/i.test(properties['security.protocol'] ?? '')) return properties;
  const mechanism = properties['sasl.mechanism'];
  if (mechanism === undefined) throw unsupported('kcat -X sasl.mechanism=GSSAPI');
  return {
    ...properties,
    'sasl.jaas.config': jaasConfigText({
      name: mechanism === 'PLAIN' ? PLAIN_MODULE : SCRAM_MODULE,
      options: login,
    }),
  };
}
