/** What the converters of Apache Kafka have in common. */
import { type Setting, setting } from '../config.ts';
import type { ConverterRole } from '../plugin.ts';

export const ALL_ROLES: readonly ConverterRole[] = ['key', 'value', 'header'];

/** The setting `converter.type`, which `createConverter` supplies. */
export const CONVERTER_TYPE: Setting<ConverterRole> = setting.choice(['key', 'value', 'header'], {
  importance: 'LOW',
  doc: 'Whether the converter is used for keys, values or headers. The worker sets it.',
});
