/** The converters, transforms and predicates that Apache Kafka ships. */
import { JSON_CONVERTER } from './converters/json-converter.ts';
import { SIMPLE_CONVERTERS } from './converters/simple-converters.ts';
import type { Plugin } from './plugin.ts';
import { CAST } from './transforms/cast.ts';
import { EXTRACT_FIELD } from './transforms/extract-field.ts';
import { FLATTEN } from './transforms/flatten.ts';
import { HEADER_TRANSFORMS } from './transforms/headers.ts';
import { INSERT_FIELD } from './transforms/insert-field.ts';
import { MASK_FIELD } from './transforms/mask-field.ts';
import { FILTER, PREDICATES } from './transforms/predicates.ts';
import { REPLACE_FIELD } from './transforms/replace-field.ts';
import { RESHAPING_TRANSFORMS } from './transforms/reshape.ts';
import { ROUTERS } from './transforms/routers.ts';
import { TIMESTAMP_CONVERTER } from './transforms/timestamp-converter.ts';

export const BUILT_IN_DATA_PLUGINS: readonly Plugin[] = [
  JSON_CONVERTER,
  ...SIMPLE_CONVERTERS,
  ...CAST,
  ...EXTRACT_FIELD,
  ...FLATTEN,
  ...HEADER_TRANSFORMS,
  ...INSERT_FIELD,
  ...MASK_FIELD,
  ...REPLACE_FIELD,
  ...RESHAPING_TRANSFORMS,
  ...ROUTERS,
  ...TIMESTAMP_CONVERTER,
  FILTER,
  ...PREDICATES,
];
