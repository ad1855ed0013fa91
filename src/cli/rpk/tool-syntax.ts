/** Gives the interpreter of containers the option tables of Kafka's tools and `rpk`. */
import type { ToolSyntax } from '../../containers/shell/tool-syntax.ts';
import { renameRemovedOptions } from '../kafka-tools/removed-options.ts';
import { ToolOptions } from '../kafka-tools/tool-options.ts';
import { KAFKA_TOOL_NAMES, loadKafkaTool } from '../kafka-tools/tools.ts';
import { findMissingRpkOption } from './missing-options.ts';
import { parseRpk } from './rpk-syntax.ts';

export const TOOL_SYNTAX: ToolSyntax = {
  // A replaced container has no segment files, and `kafka-dump-log` would read those of the host.
  kafkaToolNames: KAFKA_TOOL_NAMES.filter((it) => it !== 'kafka-dump-log'),
  parseKafkaTool: async (name, args) => {
    const { options: table, shortNames } = await loadKafkaTool(name);
    const { replaced, zookeeper } = renameRemovedOptions(table, args);
    const { given, rest } = ToolOptions.parse(table, replaced, shortNames);
    return { given, rest, zookeeper, namesFile: (option) => table[option]?.[0] === 'file' };
  },
  parseRpk,
  findMissingRpkOption,
};
