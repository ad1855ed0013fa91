/** Reads the properties of Kafka's producer that decide how records are delivered. */
import { UserError } from '../../../base/user-error.ts';
import type { ProducerOptions } from '../../../client/producer/producer-types.ts';
import {
  type CompressionType,
  findCompressionType,
} from '../../../protocol/compression/compression.ts';
import { parseAcks } from '../../records/produce.ts';
import type { PropertyOptions } from '../client-properties.ts';

export const DELIVERY_CHECKS: PropertyOptions['checks'] = {
  acks: parseAcks,
  'compression.type': parseCodec,
  'enable.idempotence': parseBoolean,
};

export function deliveryOptions(properties: ReadonlyMap<string, string>): ProducerOptions {
  const compressionType = parseCodec(properties.get('compression.type') ?? 'none');
  const acks = parseAcks(properties.get('acks') ?? '-1');
  const idempotence = properties.get('enable.idempotence');
  const isIdempotent = idempotence === undefined ? acks === -1 : parseBoolean(idempotence);
  if (isIdempotent && acks !== -1) {
    throw new UserError(
      'Must set acks to all in order to use the idempotent producer. Otherwise we cannot guarantee idempotence.',
    );
  }
  return { acks, compressionType, isIdempotent };
}

function parseCodec(name: string): CompressionType {
  const type = findCompressionType(name);
  if (type === undefined) throw new UserError(`Unknown compression name: ${name}`);
  return type;
}

/** Parses a boolean as Kafka's ConfigDef does. */
function parseBoolean(text: string): boolean {
  const value = text.trim().toLowerCase();
  if (value === 'true' || value === 'false') return value === 'true';
  throw new UserError(`must be true or false, got ${text}`);
}
