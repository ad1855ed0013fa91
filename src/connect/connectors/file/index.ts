/** Apache Kafka's FileStream connectors. */
import type { Plugin } from '../../data/plugin.ts';
import { fileSink } from './file-sink.ts';
import { fileSource } from './file-source.ts';

const plugins: readonly Plugin[] = [fileSink, fileSource];
export default plugins;
