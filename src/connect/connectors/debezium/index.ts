/** Debezium's sources, transforms and converter. */
import type { Plugin } from '../../data/plugin.ts';
import { binaryDataConverter } from './binary-data-converter.ts';
import { mariadbSource, mysqlSource } from './mysql/mysql-plugin.ts';
import { postgresSource } from './postgres/postgres-plugin.ts';
import { eventRouter } from './transforms/event-router.ts';
import {
  extractNewRecordState,
  unwrapFromEnvelope,
} from './transforms/extract-new-record-state.ts';
import { logicalTableRouter } from './transforms/logical-table-router.ts';

const plugins: readonly Plugin[] = [
  postgresSource,
  mysqlSource,
  mariadbSource,
  extractNewRecordState,
  unwrapFromEnvelope,
  eventRouter,
  logicalTableRouter,
  binaryDataConverter,
];
export default plugins;
