/** The handlers of the console's schema requests. */
import type { Request } from '../../http/fastify.ts';
import {
  BadRequestError,
  booleanParam,
  ForbiddenError,
  integerParam,
  NotFoundError,
  stringParam,
} from '../../http/query.ts';
import { explainRefusal, parseRefusal } from '../../schema/core/compatibility-messages.ts';
import type {
  MessageList,
  NewSchema,
  RegisteredVersion,
  SchemaCheck,
  SchemaComparison,
  SchemaReference,
  SchemaSample,
  SubjectList,
  SubjectView,
} from '../api-types.ts';
import { callForJson, pathSegment } from '../http-services.ts';
import { bodyOf, nameOf, pageOf } from '../request-fields.ts';
import type { UserClient } from '../user-client.ts';
import { encodeBySubject } from './encode.ts';
import * as subjects from './subjects.ts';

const SUBJECTS_DEFAULT = 200;

/** With `fresh=true`, a request bypasses the cache of a remote registry. The page asks for that before a change. */
function refreshIfAsked(own: UserClient, query: Request['query']): void {
  if (booleanParam('fresh', query['fresh'])) own.remoteSchemas.forget();
}

export async function listSchemas(own: UserClient, { query }: Request): Promise<SubjectList> {
  refreshIfAsked(own, query);
  const search = stringParam('search', query['search']) ?? '';
  const page = pageOf(query, SUBJECTS_DEFAULT);
  const view = await own.readSchemas((it) =>
    subjects.findSubjects(it, search, page).subjects.map(({ subject }) => subject),
  );
  return subjects.findSubjects(view, search, page);
}

export async function describeSubject(own: UserClient, request: Request): Promise<SubjectView> {
  refreshIfAsked(own, request.query);
  const subject = nameOf(request);
  return subjects.describeSubject(await own.readSchemas(() => [subject]), subject);
}

export async function sampleOfSubject(own: UserClient, request: Request): Promise<SchemaSample> {
  const subject = nameOf(request);
  const message = stringParam('message', request.query['message']) ?? null;
  return subjects.sampleOfSubject(await own.readSchemas(), subject, message);
}

export async function listMessages(own: UserClient, request: Request): Promise<MessageList> {
  const subject = nameOf(request);
  return subjects.listMessages(await own.readSchemas(), subject);
}

export async function compareVersions(
  own: UserClient,
  request: Request,
): Promise<SchemaComparison> {
  const subject = nameOf(request);
  const newer = integerParam('newer', request.query['newer']);
  const older = integerParam('older', request.query['older']);
  return subjects.compareVersions(await own.readSchemas(), subject, newer, older);
}

export async function checkSchema(own: UserClient, request: Request): Promise<SchemaCheck> {
  const subject = nameOf(request);
  const draft = draftOf(request.body);
  return subjects.checkSchema(await own.readSchemas(() => [subject]), subject, draft);
}

/** Registers a schema through the registry, which is the only writer of `_schemas`. */
export async function registerSchema(
  own: UserClient,
  request: Request,
): Promise<RegisteredVersion> {
  const subject = nameOf(request);
  const path = `/subjects/${pathSegment(subject)}`;
  const draft = draftOf(request.body);
  const { type: schemaType, schema, references } = draft;
  const registry = await own.service('schema-registry', 'change');
  const body = { schemaType, schema, references };
  // A registry reports success for a schema that the subject already has, without making it the latest version.
  const existing = await callForJson<{ version: number }>(registry, 'POST', path, body).catch(
    (error: Error) => {
      // The registration reports its own reasons.
      if ([NotFoundError, BadRequestError, ForbiddenError].some((it) => error instanceof it))
        return null;
      throw error;
    },
  );
  const response = await registry('POST', `${path}/versions`, body).catch(async (error: Error) => {
    const refusal = parseRefusal(error.message);
    if (refusal === null) throw error;
    // A user who may not read the schemas still gets the registry's reasons.
    const view = await own.readSchemas().catch(() => null);
    throw new BadRequestError(
      view === null
        ? explainRefusal(refusal, null)
        : subjects.explainRefusedDraft(view, subject, draft, refusal),
    );
  });
  own.remoteSchemas.forget();
  const { id } = JSON.parse(response) as RegisteredVersion;
  return { id, ...(existing !== null && { existingVersion: existing.version }) };
}

/** Sets a subject's compatibility level. The registry validates it. */
export async function setCompatibility(own: UserClient, request: Request): Promise<void> {
  const path = `/config/${pathSegment(nameOf(request))}`;
  const { compatibility } = bodyOf<SubjectView>(request.body);
  if (typeof compatibility !== 'string')
    throw new BadRequestError('compatibility must be a string');
  const registry = await own.service('schema-registry', 'change');
  await registry('PUT', path, { compatibility });
  own.remoteSchemas.forget();
}

/** Soft-deletes a subject, or one version of it. Records that use the schema can still be decoded. */
export async function deleteSchema(own: UserClient, request: Request): Promise<void> {
  const subject = `/subjects/${pathSegment(nameOf(request))}`;
  const { version } = request.query;
  const path =
    version === undefined ? subject : `${subject}/versions/${integerParam('version', version)}`;
  const registry = await own.service('schema-registry', 'change');
  await registry('DELETE', path);
  own.remoteSchemas.forget();
}

function draftOf(body: unknown): NewSchema {
  const { type, schema, references = [] } = bodyOf<NewSchema>(body);
  if (type !== 'AVRO' && type !== 'JSON' && type !== 'PROTOBUF') {
    throw new BadRequestError(`type must be AVRO, JSON or PROTOBUF, not ${JSON.stringify(type)}`);
  }
  if (typeof schema !== 'string') throw new BadRequestError('schema must be a string');
  if (!Array.isArray(references) || !references.every(isReference)) {
    throw new BadRequestError('references must be an array of { name, subject, version }');
  }
  return { type, schema, references };
}

function isReference(it: Partial<SchemaReference> | null): boolean {
  const isNamed = typeof it?.name === 'string' && typeof it.subject === 'string';
  return isNamed && Number.isSafeInteger(it.version);
}

/** Serializes a key or value: as plain text, or with the latest schema of `subject` if that is set. */
export async function bytesOf(
  own: UserClient,
  text: string | null,
  subject: unknown,
  message: unknown,
): Promise<Buffer | null> {
  if (text === null) return null;
  if (subject === undefined) return Buffer.from(text);
  if (typeof subject !== 'string') throw new BadRequestError('the subject must be a string');
  if (message !== undefined && typeof message !== 'string') {
    throw new BadRequestError('the Protobuf message name must be a string');
  }
  return encodeBySubject(await own.readSchemas(), subject, message ?? null, text);
}
