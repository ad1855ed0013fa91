/** Confluent's console producers for schemas. Like the real scripts, each runs Kafka's console producer with a line reader. */
import { CONSOLE_READER_PROPERTY, CONSOLE_READERS } from '../../schema/core/console-readers.ts';
import { findEndpoint, type Program, unsupported } from './process.ts';
import { runKafkaTool } from './tools.ts';

const PRODUCER = 'kafka-console-producer';

export const SCHEMA_PRODUCERS: ReadonlyMap<string, Program> = new Map(
  CONSOLE_READERS.map(({ tool, className }) => [tool, producerWith(tool, className)]),
);

function producerWith(tool: string, className: string): Program {
  return async (args, process) => {
    const { given } = await process.machine.tools.parseKafkaTool(PRODUCER, args);
    for (const [option, text] of given) {
      if (option === 'line-reader' || option === 'reader-config')
        throw unsupported(`${tool} --${option}`);
      if (text === null || !/^(?:reader-)?property$/.test(option)) continue;
      const [key = '', value = ''] = text.split(/=(.*)/s);
      if (!CONSOLE_READER_PROPERTY.test(text)) throw unsupported(`${tool} --${option} ${key}`);
      const url = key === 'schema.registry.url' ? URL.parse(value.split(',')[0]!) : null;
      // This refuses a registry outside the stack.
      if (url !== null) findEndpoint(url.hostname, url.port || '80', process);
    }
    return runKafkaTool(PRODUCER, [...args, '--line-reader', className], process);
  };
}
