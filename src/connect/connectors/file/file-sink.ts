/** `FileStreamSinkConnector`: appends each record's value as a line to a file, or to standard output. */
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { type ConfigOf, defineConfig, setting } from '../../data/config.ts';
import { ConnectError } from '../../data/errors.ts';
import { CONNECT_VERSION, type SinkPlugin, type SinkTask } from '../../data/plugin.ts';
import type { SinkRecord } from '../../data/record.ts';
import { javaText } from '../../data/text/value-text.ts';

const definition = defineConfig({
  file: setting.string({
    default: null,
    importance: 'HIGH',
    doc: 'The file to append to. Default: standard output.',
  }),
});

const plugin: SinkPlugin<ConfigOf<typeof definition>> = {
  kind: 'sink',
  className: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSinkTask',
  version: CONNECT_VERSION,
  config: definition,
  // The connector keeps no offsets of its own, so every change is valid.
  alterOffsets: async () => {},
  create: async ({ file }) => (file ? openFileTask(file) : stdoutTask),
};

export const fileSink: SinkPlugin = plugin;

const stdoutTask: SinkTask = {
  async put(records) {
    if (records.length > 0 && !process.stdout.write(linesOf(records)))
      await once(process.stdout, 'drain');
  },
  close: async () => {},
};

async function openFileTask(path: string): Promise<SinkTask> {
  const file = await open(path, 'a').catch((cause: unknown) => {
    throw new ConnectError(`Couldn't find or create file '${path}' for FileStreamSinkTask`, {
      cause,
    });
  });
  return {
    async put(records) {
      const bytes = Buffer.from(linesOf(records));
      // One write for all lines, so that the lines of several tasks do not interleave.
      for (let at = 0; at < bytes.length; ) at += (await file.write(bytes, at)).bytesWritten;
    },
    close: () => file.close(),
  };
}

function linesOf(records: readonly SinkRecord[]): string {
  let lines = '';
  for (const { value } of records) lines += `${javaText(value.schema, value.value)}\n`;
  return lines;
}
