/** Serializes JSON with a subject's latest schema, in the wire format of Confluent's serializers. */

import { BadRequestError } from '../../http/query.ts';
import { NATURAL } from '../../schema/core/data/view.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { findVersion } from '../../schema-registry/core/lookup.ts';
import { schemaOfVersion } from './record-schemas.ts';

const REASONS = [InvalidRecordError, InvalidSchemaError, RegistryError];

/**
 * Serializes `json`, which is in the natural view. `messageName` selects the Protobuf message type.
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
  try {
    return schemaOfVersion(view, version).forMessage(messageName).serialize(json, NATURAL);
  } catch (error) {
    if (!REASONS.some((it) => error instanceof it)) throw error;
    throw new BadRequestError(
      `the data does not match the schema of ${subject}: ${(error as Error).message}`,
    );
  }
}
