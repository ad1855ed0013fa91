/** The converters, transforms and predicates that Apache Kafka ships. */
import type { Plugin } from './plugin.ts';

export const BUILT_IN_DATA_PLUGINS: readonly Plugin[] = [];
