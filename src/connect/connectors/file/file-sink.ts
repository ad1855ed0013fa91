/** `FileStreamSinkConnector`: appends each record's value as a line to a file, or to standard output. */
import { type ConfigOf, defineConfig, setting } from '../../data/config.ts';
import { KAFKA_PLUGIN_VERSIONS, type SinkPlugin, type SinkTask } from '../../data/plugin.ts';
import { javaText } from '../../data/text/value-text.ts';
import { FileOutput, type LineOutput, standardOutput } from './line-output.ts';

/** The lines of a `put` are written in pieces of about this many characters. */
const PIECE_LENGTH = 1 << 20;

const definition = defineConfig(
  {
    file: setting.string({
      default: null,
      importance: 'HIGH',
      doc: 'The file to append to. Default: standard output.',
    }),
  },
  { foreign: ['flush.size'] },
);

const plugin: SinkPlugin<ConfigOf<typeof definition>> = {
  kind: 'sink',
  className: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSinkTask',
  ...KAFKA_PLUGIN_VERSIONS,
  config: definition,
  files: ({ file }) => (file ? [{ key: 'file', path: file }] : []),
  // The connector keeps no offsets of its own, so every change is valid.
  alterOffsets: async () => {},
  create: async ({ file }, context) =>
    taskOf(file ? await FileOutput.open(file, context) : standardOutput),
};

export const fileSink: SinkPlugin = plugin;

function taskOf(output: LineOutput): SinkTask {
  return {
    async put(records) {
      let lines = '';
      for (const { value } of records) {
        lines += `${javaText(value.schema, value.value)}\n`;
        if (lines.length < PIECE_LENGTH) continue;
        await output.write(Buffer.from(lines));
        lines = '';
      }
      if (lines !== '') await output.write(Buffer.from(lines));
    },
    close: () => output.close(),
  };
}
