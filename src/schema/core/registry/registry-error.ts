/**
 * The registry's errors, with Confluent's error codes and exact messages, because clients compare both (Errors of
 * Confluent Schema Registry).
 */

export const INVALID_SCHEMA = 42201;

export class RegistryError extends Error {
  readonly errorCode: number;

  constructor(errorCode: number, message: string) {
    super(message);
    this.name = 'RegistryError';
    this.errorCode = errorCode;
  }

  /** The HTTP status, which is the first three digits of the error code. */
  get status(): number {
    return this.errorCode < 1000 ? this.errorCode : Math.floor(this.errorCode / 100);
  }
}

export function subjectNotFound(subject: string): RegistryError {
  return new RegistryError(40401, `Subject '${subject}' not found.`);
}

export function versionNotFound(version: number): RegistryError {
  return new RegistryError(40402, `Version ${version} not found.`);
}

/** Returns error 40403. `key` is a schema id or GUID, or null where Confluent's message has none. */
export function schemaNotFound(key: number | string | null): RegistryError {
  return new RegistryError(40403, key === null ? 'Schema not found' : `Schema ${key} not found`);
}

export function subjectSoftDeleted(subject: string): RegistryError {
  const message = `Subject '${subject}' was soft deleted.Set permanent=true to delete permanently`;
  return new RegistryError(40404, message);
}

export function subjectNotSoftDeleted(subject: string): RegistryError {
  const message = `Subject '${subject}' was not deleted first before being permanently deleted`;
  return new RegistryError(40405, message);
}

export function versionSoftDeleted(subject: string, version: string): RegistryError {
  const what = `Subject '${subject}' Version ${version}`;
  const message = `${what} was soft deleted.Set permanent=true to delete permanently`;
  return new RegistryError(40406, message);
}

export function versionNotSoftDeleted(subject: string, version: number): RegistryError {
  const what = `Subject '${subject}' Version ${version}`;
  const message = `${what} was not deleted first before being permanently deleted`;
  return new RegistryError(40407, message);
}

export function compatibilityNotConfigured(subject: string): RegistryError {
  const message = `Subject '${subject}' does not have subject-level compatibility configured`;
  return new RegistryError(40408, message);
}

export function modeNotConfigured(subject: string): RegistryError {
  const message = `Subject '${subject}' does not have subject-level mode configured`;
  return new RegistryError(40409, message);
}

export function incompatibleSchema(subject: string, reasons: readonly string[]): RegistryError {
  const what = 'Schema being registered is incompatible with an earlier schema for subject';
  return new RegistryError(409, `${what} "${subject}", details: [${reasons.join(', ')}]`);
}

export function invalidSchema(message: string): RegistryError {
  return new RegistryError(INVALID_SCHEMA, message);
}

export function invalidVersion(version: string): RegistryError {
  const allowed = 'Allowed values are between [1, 2^31-1] and the string "latest"';
  const message = `The specified version '${version}' is not a valid version id. ${allowed}`;
  return new RegistryError(42202, message);
}

export function invalidCompatibility(): RegistryError {
  const levels = 'none, backward, forward, full, backward_transitive, forward_transitive';
  const message = `Invalid compatibility level. Valid values are ${levels}, and full_transitive`;
  return new RegistryError(42203, message);
}

export function invalidMode(): RegistryError {
  const modes = 'READWRITE, READONLY, READONLY_OVERRIDE, and IMPORT';
  return new RegistryError(42204, `Invalid mode. Valid values are ${modes}`);
}

export function notPermitted(message: string): RegistryError {
  return new RegistryError(42205, message);
}

export function referenceExists(subject: string, version: number): RegistryError {
  const key = `{magic=1,keytype=SCHEMA,subject=${subject},version=${version}}`;
  return new RegistryError(42206, `One or more references exist to the schema ${key}.`);
}

export function invalidSubject(subject: string): RegistryError {
  return new RegistryError(42208, `The specified subject '${subject}' is not a valid.`);
}

export function schemaTooLarge(): RegistryError {
  return new RegistryError(42209, 'Register operation failed because schema is too large');
}

export function invalidRuleSet(message: string): RegistryError {
  return new RegistryError(42210, message);
}

export function contextNotEmpty(context: string): RegistryError {
  return new RegistryError(42211, `The specified context '${context}' is not empty.`);
}
