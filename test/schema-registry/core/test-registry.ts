/** A registry without a topic: each command is decided and replayed, and its records are kept. */
import { expect } from 'vitest';
import type { SchemaDraft, SchemaVersion } from '../../../src/schema/core/registry/entities.ts';
import { RegistryError } from '../../../src/schema/core/registry/registry-error.ts';
import {
  type RegistryRecord,
  readRecord,
  recordKey,
  recordValue,
} from '../../../src/schema/core/registry/registry-record.ts';
import {
  newRegistryState,
  type RegistryState,
  replay,
} from '../../../src/schema/core/registry/registry-state.ts';
import {
  type CommandResults,
  decide,
  type RegistryCommand,
} from '../../../src/schema-registry/core/decide.ts';
import { ParsedSchemaCache } from '../../../src/schema-registry/core/parsed-schemas.ts';
import { readDraft } from '../../../src/schema-registry/core/read-requests.ts';

type Entry = readonly [key: string, value: string | null];

const WRITTEN_MS = 1_700_000_000_000;

export class TestRegistry {
  readonly state: RegistryState = newRegistryState();
  readonly schemas: ParsedSchemaCache = new ParsedSchemaCache();
  /** All written records, oldest first. */
  readonly log: Entry[] = [];

  submit<Command extends RegistryCommand>(command: Command): CommandResults[Command['kind']] {
    const { records, reply } = decide(this.state, this.schemas, command);
    for (const record of records) this.write(record);
    return reply as CommandResults[Command['kind']];
  }

  /** Appends and replays a record. Tests also use it to simulate another registry. */
  write(record: RegistryRecord): void {
    const entry: Entry = [recordKey(record), recordValue(record)];
    this.log.push(entry);
    const read = readRecord(...entry, WRITTEN_MS);
    if (read !== null) replay(this.state, read);
  }

  register(subject: string, schema: unknown, more: object = {}): SchemaVersion {
    return this.submit({
      kind: 'register',
      subject,
      draft: draft(schema, more),
      isNormalized: false,
    });
  }

  /** Checks that replaying the compacted log rebuilds the current state. */
  checkLog(): void {
    const last = new Map(this.log.map(([key], at) => [key, at]));
    const state = newRegistryState();
    this.log.forEach(([key, value], at) => {
      if (last.get(key) !== at || value === null) return;
      const record = readRecord(key, value, WRITTEN_MS);
      if (record !== null) replay(state, record);
    });
    expect(state.versionsBySubject).toEqual(this.state.versionsBySubject);
    expect(state.configBySubject).toEqual(this.state.configBySubject);
    expect(state.modeBySubject).toEqual(this.state.modeBySubject);
    expect(state.referrersByVersion).toEqual(this.state.referrersByVersion);
    expect(state.contexts).toEqual(this.state.contexts);
    for (const [context, { idMax }] of this.state.idsByContext)
      expect(state.idsByContext.get(context)?.idMax).toBe(idMax);
  }
}

export function draft(schema: unknown, more: object = {}): SchemaDraft {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema);
  return readDraft({ schema: text, ...more });
}

/** An Avro record with these fields. */
export function record(name: string, ...fields: object[]): object {
  return { type: 'record', name, fields };
}

/** Runs an operation that must fail, and returns the error code and message that a client gets. */
export function captureError(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    if (error instanceof RegistryError) return `${error.errorCode} ${error.message}`;
    throw error;
  }
  return 'none';
}
