/** Apache Kafka's FileStream connectors. */
import type { Plugin } from '../../core/connect-data/plugin.ts';
import { fileSource } from './file-source.ts';

const plugins: readonly Plugin[] = [fileSource];
export default plugins;
