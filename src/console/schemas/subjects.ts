/** Lists subjects and their versions for the console, and checks their compatibility. */

import { BadRequestError, NotFoundError, type Page, paginate } from '../../http/query.ts';
import {
  explainMessages,
  explainRefusal,
  oldVersionIn,
  type Refusal,
  type SchemaPair,
} from '../../schema/core/compatibility-messages.ts';
import { messageNames, sampleValue } from '../../schema/core/data/sample-value.ts';
import type { Incompatibility } from '../../schema/core/incompatibility.ts';
import { InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import type { SchemaContents, SchemaVersion } from '../../schema/core/registry/entities.ts';
import { RegistryError } from '../../schema/core/registry/registry-error.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { compareBothWays, incompatibilities, type ParsedSchema } from '../../schema/core/schema.ts';
import { ALL_CONTEXTS } from '../../schema/core/subject-name.ts';
import { testCompatibility } from '../../schema-registry/core/compatibility.ts';
import { findVersion, listSubjects, versionsOf } from '../../schema-registry/core/lookup.ts';
import { ParsedSchemaCache, referencedSchemas } from '../../schema-registry/core/parsed-schemas.ts';
import { configInScope } from '../../schema-registry/core/settings.ts';
import type {
  MessageList,
  NewSchema,
  SchemaCheck,
  SchemaComparison,
  SchemaSample,
  SubjectList,
  SubjectSummary,
  SubjectView,
} from '../api-types.ts';
import { textMatching } from './pattern-sample.ts';

const VERSIONS_MAX = 100;

export function findSubjects(view: RegistryView, search: string, page: Page): SubjectList {
  const wanted = search.toLowerCase();
  const found = listSubjects(view, ALL_CONTEXTS, 'none').filter((it) =>
    it.toLowerCase().includes(wanted),
  );
  // The produce form looks for a topic's subject on the first page.
  found.sort((a, b) => Number(b === search) - Number(a === search));
  return {
    count: found.length,
    subjects: paginate(found, page).items.map((subject) => summaryOf(view, subject)),
  };
}

function summaryOf(view: RegistryView, subject: string): SubjectSummary {
  const versions = versionsOf(view, subject);
  const { schemaType: type, id, version } = versions.at(-1)!;
  return {
    subject,
    type,
    id,
    version,
    versions: versions.length,
    compatibility: levelOf(view, subject),
  };
}

function levelOf(view: RegistryView, subject: string): string {
  return configInScope(view, subject).compatibilityLevel!;
}

export function describeSubject(view: RegistryView, subject: string): SubjectView {
  const versions = versionsOf(view, subject).toReversed().slice(0, VERSIONS_MAX);
  if (versions.length === 0) throw new NotFoundError(`there is no subject ${subject}`);
  return {
    subject,
    compatibility: levelOf(view, subject),
    versions: versions.map(({ version, id, schemaType, schema, references, timestampMs }) => {
      return { version, id, type: schemaType, schema, references, timestampMs };
    }),
  };
}

function latestOf(view: RegistryView, subject: string): SchemaVersion {
  const latest = findVersion(view, subject, 'latest');
  if (latest === null) throw new NotFoundError(`there is no subject ${subject}`);
  return latest;
}

/** @param messageName The Protobuf message type. Null selects the first one. */
export function sampleOfSubject(
  view: RegistryView,
  subject: string,
  messageName: string | null = null,
): SchemaSample {
  const latest = latestOf(view, subject);
  const options = { messageName, textMatching };
  return withUserErrors(() => ({
    json: sampleValue(latest.schemaType, latest.schema, referencedSchemas(view, latest), options),
  }));
}

export function listMessages(view: RegistryView, subject: string): MessageList {
  const latest = latestOf(view, subject);
  if (latest.schemaType !== 'PROTOBUF') return { messages: [] };
  return withUserErrors(() => ({
    messages: messageNames(latest.schema, referencedSchemas(view, latest)),
  }));
}

/** Checks two versions for compatibility in both directions, whatever the subject's compatibility level is. */
export function compareVersions(
  view: RegistryView,
  subject: string,
  newer: number,
  older: number,
): SchemaComparison {
  const schemas = new ParsedSchemaCache();
  const parse = (version: number): ParsedSchema => {
    const found = findVersion(view, subject, version);
    if (found === null) throw new NotFoundError(`${subject} has no version ${version}`);
    return schemas.canonicalize(view, subject, found, false, true).parsed;
  };
  return withUserErrors(() => {
    const [next, before] = [parse(newer), parse(older)];
    const { newReadsOld, oldReadsNew } = compareBothWays(next, before);
    const reasonsOf = (found: readonly Incompatibility[]): string[] => [
      ...new Set(found.flatMap((it) => it.reasons())),
    ];
    return {
      newReadsOld: newReadsOld.map((it) => it.message),
      oldReadsNew: incompatibilities(before, next),
      reasons: { newReadsOld: reasonsOf(newReadsOld), oldReadsNew: reasonsOf(oldReadsNew) },
    };
  });
}

/** Runs the compatibility check of a registration, without registering the schema. */
export function checkSchema(view: RegistryView, subject: string, draft: NewSchema): SchemaCheck {
  const schemas = new ParsedSchemaCache();
  return withUserErrors(() => {
    const problems = testCompatibility(view, schemas, subject, contentsOf(draft), null, false);
    return {
      problems,
      reasons: explainMessages(problems, comparedSchemas(view, schemas, subject, draft, problems)),
    };
  });
}

/** Returns the error message for a schema that the registry has refused as incompatible. */
export function explainRefusedDraft(
  view: RegistryView,
  subject: string,
  draft: NewSchema,
  refusal: Refusal,
): string {
  return explainRefusal(
    refusal,
    comparedSchemas(view, new ParsedSchemaCache(), subject, draft, refusal.messages),
  );
}

/** Returns the draft and the version that the messages name, or null if the console cannot parse both. */
function comparedSchemas(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  subject: string,
  draft: NewSchema,
  messages: readonly string[],
): SchemaPair | null {
  const version = oldVersionIn(messages);
  const old = version === null ? null : findVersion(view, subject, version);
  if (old === null) return null;
  try {
    const next = schemas.canonicalize(view, subject, contentsOf(draft), false, true).parsed;
    return { next, old: schemas.parseVersion(view, old) };
  } catch (error) {
    if (error instanceof RegistryError) return null;
    throw error;
  }
}

function contentsOf({ type, schema, references }: NewSchema): SchemaContents {
  return { schemaType: type, schema, references, metadata: null, ruleSet: null };
}

function withUserErrors<Result>(act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    const isOfSchema = error instanceof RegistryError || error instanceof InvalidSchemaError;
    throw isOfSchema ? new BadRequestError(error.message) : error;
  }
}
