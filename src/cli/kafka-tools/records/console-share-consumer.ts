/** `odradek kafka-console-share-consumer`: ConsoleShareConsumer of Apache Kafka. */
import { AcknowledgeType } from '../../../protocol/acknowledge-type.ts';
import { printLine, printNote } from '../../output.ts';
import { runShareConsumer, type SharePlan } from '../../records/share-consumer.ts';
import { readClientProperties } from '../client-properties.ts';
import {
  CONNECTION_OPTIONS,
  checkConnection,
  type KafkaTool,
  withToolClient,
} from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import { newPrinter, PRINTER_OPTIONS } from './console-consumer.ts';

const DEFAULT_GROUP = 'console-share-consumer';

export const consoleShareConsumerTool: KafkaTool = {
  about:
    'This tool helps to read data from Kafka topics using share groups and outputs it to standard output.',
  options: {
    ...CONNECTION_OPTIONS,
    topic: ['topic', 'The topic to consume from.'],
    group: ['group', `The share group (default: ${DEFAULT_GROUP}).`],
    'max-messages': ['count', 'Exit after this many records.'],
    'timeout-ms': ['ms', 'Exit when no record arrives for this long.'],
    release: 'Release each printed record for redelivery.',
    reject: 'Reject each printed record.',
    'reject-message-on-error': 'Reject records that cannot be printed, and continue.',
    ...PRINTER_OPTIONS,
    'command-property': ['key=value', 'A property of the consumer: group.id.'],
    'consumer-property': ['key=value', 'Deprecated alias of --command-property.'],
    'consumer-config': ['file', 'Deprecated alias of --command-config.'],
    'enable-systest-events': 'Print shutdown_complete at the end.',
  },
  async run(options) {
    const plan = readPlan(options);
    let recordCount = 0;
    await withToolClient(options, async (client) => {
      recordCount = await runShareConsumer(client, plan);
    });
    printNote(`Processed a total of ${recordCount} messages`);
    if (options.has('enable-systest-events')) printLine('shutdown_complete');
    return 0;
  },
};

function readPlan(options: ToolOptions): SharePlan {
  const topic = options.find('topic');
  if (topic === undefined) throw new UsageError('--topic is a required argument');
  checkConnection(options);
  if (options.has('reject') && options.has('release')) {
    throw new UsageError('At most one of --reject and --release may be specified.');
  }
  const timeoutMs = options.findNumber('timeout-ms') ?? -1;
  const maxMessages = options.findNumber('max-messages') ?? -1;
  return {
    topics: { names: [topic], patterns: [] },
    waitsForTopics: true,
    group: groupOf(options),
    acknowledgeType: acknowledgeTypeOf(options),
    maxRecords: maxMessages < 0 ? Infinity : maxMessages,
    idleMsMax: timeoutMs < 0 ? Infinity : timeoutMs,
    rejectsOnError: options.has('reject-message-on-error'),
    print: newPrinter(options),
  };
}

function groupOf(options: ToolOptions): string {
  const properties = readClientProperties(options, {
    property: 'command-property',
    oldProperty: 'consumer-property',
    config: 'command-config',
    oldConfig: 'consumer-config',
    known: ['group.id'],
    checks: {},
  });
  const named = [options.find('group'), properties.get('group.id')];
  const groups = [...new Set(named.filter((one) => one !== undefined))];
  if (groups.length > 1) {
    throw new UsageError(
      `The group ids provided in different places (directly using '--group', via '--consumer-property', or via ` +
        `'--consumer-config') do not match. Detected group ids: ${groups.map((one) => `'${one}'`).join(', ')}`,
    );
  }
  return groups[0] ?? DEFAULT_GROUP;
}

function acknowledgeTypeOf(options: ToolOptions): number {
  if (options.has('reject')) return AcknowledgeType.REJECT;
  return options.has('release') ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
}
