/** `odradek run --testcontainers`, and which other options it can be combined with. */

import { Command, Option, type OptionValues } from 'commander';
import type { BrokerSource } from '../../testing/run/broker-watch.ts';
import { printNote } from '../output.ts';
import { addBrokerOptions, overridesOf } from '../start/broker-options.ts';

/** The broker options that apply to every container. */
const FOR_CONTAINERS: readonly string[] = [
  'kafkaVersion',
  'override',
  'strict',
  'shortWaits',
  'logLevel',
];

export function testcontainersOption(): Option {
  const text = 'replace the Kafka containers of a Testcontainers suite with brokers';
  return new Option('--testcontainers', text).conflicts(['worker', 'expectKeys', 'expectValues']);
}

export function replaceAllOption(): Option {
  const text = 'like --testcontainers, but replace the whole Kafka stack even if Docker is running';
  return new Option('--replace-all', text).implies({ testcontainers: true });
}

/** Returns the source of the containers' brokers. Fails on an option for a broker that the command could not find. */
export async function containerSource(run: Command, options: OptionValues): Promise<BrokerSource> {
  const isGiven = (name: string): boolean => run.getOptionValueSource(name) === 'cli';
  const unused = addBrokerOptions(new Command(), true).options.find(
    (it) => isGiven(it.attributeName()) && !FOR_CONTAINERS.includes(it.attributeName()),
  );
  if (unused !== undefined && !isGiven('env') && !isGiven('port')) {
    run.error(
      `error: ${unused.long} does not apply to containers: for a broker beside them, add --env NAME or --port`,
    );
  }
  const { testcontainersSource } = await import('../../containers/testcontainers/source.ts');
  const { TOOL_SYNTAX: tools } = await import('../rpk/tool-syntax.ts');
  const { kafkaVersion, logLevel, strict, shortWaits } = options;
  return testcontainersSource({
    ...{ tools, kafkaVersion, logLevel, strict, shortWaits, printNote },
    overrides: overridesOf(options),
    replacesAll: isGiven('replaceAll'),
    showsLog: isGiven('logLevel'),
  });
}
