/** The JDBC connectors, for PostgreSQL, MySQL and SQLite. */
import type { Plugin } from '../../data/plugin.ts';
import { confluentJdbcSink } from './sink/confluent-sink.ts';
import { debeziumJdbcSink } from './sink/debezium-sink.ts';
import { jdbcSource } from './source/source-plugin.ts';

const plugins: readonly Plugin[] = [jdbcSource, confluentJdbcSink, debeziumJdbcSink];
export default plugins;
