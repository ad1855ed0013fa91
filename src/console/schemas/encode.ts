/** Serializes JSON with a subject's latest schema, in the wire format of Confluent's serializers. */

import { BadRequestError } from '../../http/query.ts';
import { openDataCodec } from '../../schema/core/data/data-codec.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { withSchemaId } from '../../schema/core/schema-id.ts';
import { findVersion } from '../../schema-registry/core/lookup.ts';
import { referencedSchemas } from '../../schema-registry/core/parsed-schemas.ts';
import { RegistryError } from '../../schema-registry/core/registry-error.ts';
import type { RegistryView } from '../../schema-registry/core/registry-state.ts';

const REASONS = [InvalidRecordError, InvalidSchemaError, RegistryError];

/**
 * Throws a warning from the schema encoder as an `InvalidRecordError`. The console displays and accepts only the
 * `readable` JSON form, so it rejects input that the encoder would accept only with a warning.
 */
function reject(warning: string): never {
  throw new InvalidRecordError(warning);
}

/**
 * Serializes `json`. `messageName` selects the Protobuf message type, as in `openDataCodec`.
 * @throws BadRequestError If the subject does not exist or the data does not match the schema.
 */
export function encodeBySubject(
  view: RegistryView,
  subject: string,
  messageName: string | null,
  json: string,
): Buffer {
  const version = findVersion(view, subject, 'latest');
  if (version === null) throw new BadRequestError(`there is no subject ${subject}`);
  const { id, schemaType, schema } = version;
  try {
    const references = referencedSchemas(view, version);
    const codec = openDataCodec(schemaType, schema, references, messageName);
    return withSchemaId(id, codec.encode(json, 'readable', reject));
  } catch (error) {
    if (!REASONS.some((it) => error instanceof it)) throw error;
    throw new BadRequestError(
      `the data does not match the schema of ${subject}: ${(error as Error).message}`,
    );
  }
}
