/** Debezium's PostgreSQL source, and its transforms. */
import type { Plugin } from '../../data/plugin.ts';
import { postgresSource } from './postgres/postgres-plugin.ts';
import { eventRouter } from './transforms/event-router.ts';
import { extractNewRecordState } from './transforms/extract-new-record-state.ts';

const plugins: readonly Plugin[] = [postgresSource, extractNewRecordState, eventRouter];
export default plugins;
