/** Confluent's console producers for schemas. Like the real scripts, each runs Kafka's console producer with a line reader. */

import { RefusalError } from '../../interpreter/errors.ts';
import { inputOf, unsupported } from '../../interpreter/process.ts';
import {
  CONSOLE_READER_PROPERTY,
  CONSOLE_READERS,
  UNENCODED_LINE,
} from '../../schema/core/console-readers.ts';
import { findEndpoint, type Process, type Program } from './process.ts';
import { runKafkaTool } from './tools.ts';

const PRODUCER = 'kafka-console-producer';

export const SCHEMA_PRODUCERS: ReadonlyMap<string, Program> = new Map(
  CONSOLE_READERS.map(({ tool, className }) => [tool, producerWith(tool, className)]),
);

function producerWith(tool: string, className: string): Program {
  return async (args, process) => {
    await checkOptions(tool, args, process);
    const input = process.input();
    // Odradek's producer removes a byte-order mark, and Java takes it for a part of the first line.
    if (/^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)/.test(input.toString('latin1', 0, 3)))
      throw new RefusalError(`it gives \`${tool}\` a text with a byte-order mark`);
    let errors = '';
    const status = await runKafkaTool(PRODUCER, [...args, '--line-reader', className], {
      ...process,
      input: inputOf(input),
      err: (data) => {
        errors += data;
        process.err(data);
      },
    });
    const problem = errors.split('\n').find((it) => it.includes(UNENCODED_LINE));
    if (problem === undefined) return status;
    throw new RefusalError(`its \`${tool}\` ${problem.slice(problem.indexOf(UNENCODED_LINE))}`);
  };
}

async function checkOptions(
  tool: string,
  args: readonly string[],
  process: Process,
): Promise<void> {
  const { given } = await process.machine.tools.parseKafkaTool(PRODUCER, args);
  // Without such a word, the real script adds a `--property`, which Kafka does not allow beside `--reader-property`.
  const namesRegistry = args.some((it) => it.startsWith('schema.registry.url'));
  for (const [option, text] of given) {
    if (
      /^(?:line-reader|reader-config)$/.test(option) ||
      (option === 'reader-property' && !namesRegistry)
    )
      throw unsupported(`${tool} --${option}`);
    if (text === null || !/^(?:reader-)?property$/.test(option)) continue;
    const [key = '', value = ''] = text.split(/=(.*)/s);
    if (!CONSOLE_READER_PROPERTY.test(text)) throw unsupported(`${tool} --${option} ${key}`);
    const [first = '', other] = value.split(',');
    const url = key === 'schema.registry.url' ? URL.parse(first) : null;
    // `findEndpoint` refuses a registry outside the stack. Confluent's client would fail over to the other URLs.
    if (url !== null && findEndpoint(url.hostname, url.port || '80', process) === null && other)
      throw unsupported(`${tool} --${option} ${text}`);
  }
}
