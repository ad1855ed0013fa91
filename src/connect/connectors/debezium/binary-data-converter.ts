/** Debezium's `BinaryDataConverter`: writes bytes, such as an outbox's payload, unchanged, and delegates other values. */
import { defineConfig, setting } from '../../data/config.ts';
import { ALL_ROLES, CONVERTER_TYPE } from '../../data/converters/converter-type.ts';
import type { DelegatingPlugin } from '../../data/converters/delegation.ts';
import { type Schema, typeNameOf } from '../../data/data.ts';
import { DataError } from '../../data/errors.ts';
import type { Converter } from '../../data/plugin.ts';
import { DEBEZIUM_VERSION } from './version.ts';

const DELEGATE = 'delegate.converter.type';
const OPTIONAL_BYTES: Schema = { type: 'bytes', optional: true };

function binaryConverter(encodeOther: Converter['encode']): Converter {
  return {
    encode(topic, data) {
      const { schema, value } = data;
      const mayBeBytes = schema === null || schema.type === 'bytes';
      if (mayBeBytes && (value === null || value instanceof Uint8Array)) return value;
      return encodeOther(topic, data);
    },
    decode: (_topic, value) => ({ schema: OPTIONAL_BYTES, value }),
  };
}

export const binaryDataConverter: DelegatingPlugin = {
  kind: 'converter',
  className: 'io.debezium.converters.BinaryDataConverter',
  version: DEBEZIUM_VERSION,
  roles: ALL_ROLES,
  config: defineConfig({
    'converter.type': CONVERTER_TYPE,
    [DELEGATE]: setting.string({
      default: null,
      importance: 'LOW',
      doc: 'The converter for keys or values that are not bytes, such as those of heartbeats.',
    }),
  }),
  create: (_config, { role }) =>
    binaryConverter((topic, { schema, value }) => {
      const type = value === null ? schema!.type : typeNameOf(value);
      const advice =
        role === 'header' ? 'use another header converter' : `set ${role}.converter.${DELEGATE}`;
      throw new DataError(
        `BinaryDataConverter expects bytes, but a ${role} for ${topic} has the type ${type}: ${advice}`,
      );
    }),
  delegation: {
    key: DELEGATE,
    wrap: (delegate) => binaryConverter((topic, data) => delegate.encode(topic, data)),
  },
};
