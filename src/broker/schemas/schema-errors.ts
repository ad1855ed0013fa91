/** Validates the schema ids in a batch against its topic's rules. */

import { Scratch } from '../../protocol/compression/scratch.ts';
import { RecordCursor } from '../../protocol/records/record-cursor.ts';
import type { RecordError } from '../../protocol/records/validation-result.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import {
  type RecordSide,
  type SchemaRules,
  type SubjectRule,
  schemaProblem,
} from '../../schema/core/registry/schema-rules.ts';
import { findSchemaId, SCHEMA_ID_HEADERS } from '../../schema/core/schema-id.ts';

const cursor: RecordCursor = new RecordCursor(new Scratch());

/**
 * Returns an error for each record whose schema the topic does not accept, in record order. A null key or value is
 * valid.
 * @throws ProtocolError if the batch is malformed or decompresses to more than `decompressedBytesMax`.
 */
export function findSchemaErrors(
  registry: RegistryView,
  rules: SchemaRules,
  batch: Buffer,
  decompressedBytesMax: number,
): RecordError[] {
  const errors: RecordError[] = [];
  const keys = new KeyOrValueCheck(registry, 'key', rules.key);
  const values = new KeyOrValueCheck(registry, 'value', rules.value);
  try {
    cursor.reset(batch, 0, decompressedBytesMax);
    for (let batchIndex = 0; cursor.next(); batchIndex++) {
      const message = keys.check() ?? values.check();
      if (message !== null) errors.push({ batchIndex, message });
    }
  } finally {
    cursor.clear();
  }
  return errors;
}

class KeyOrValueCheck {
  private readonly registry: RegistryView;
  private readonly side: RecordSide;
  private readonly rule: SubjectRule | null;
  /** The last schema id checked, cached because most records of a batch share one. Undefined before the first check. */
  private latestId: number | string | null | undefined;
  private latestProblem: string | null;

  constructor(registry: RegistryView, side: RecordSide, rule: SubjectRule | null) {
    this.registry = registry;
    this.side = side;
    this.rule = rule;
    this.latestId = undefined;
    this.latestProblem = null;
  }

  /** Checks the record at the cursor. Returns the error message, or null if the record is valid. */
  check(): string | null {
    const { registry, side, rule } = this;
    if (rule === null) return null;
    const bytes = side === 'key' ? cursor.key() : cursor.value();
    if (bytes === null) return null;
    const schemaId = findSchemaId(bytes, findHeader(SCHEMA_ID_HEADERS[side]));
    if (schemaId !== this.latestId) {
      this.latestId = schemaId;
      this.latestProblem = schemaProblem(registry, rule, side, schemaId);
    }
    return this.latestProblem;
  }
}

function findHeader(name: string): Buffer | null {
  if (cursor.headerCount === 0) return null;
  return cursor.headers().find(({ key }) => key === name)?.value ?? null;
}
