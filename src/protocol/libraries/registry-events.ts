/** What a schema registry tells a test about its clients, for the possible causes and for faults. Events are plain JSON. */

/** A request of the kind that serializers and deserializers send. */
export type RegistryRequest =
  | { readonly operation: 'register'; readonly subject: string }
  /** `version` is set if the request names one, and is otherwise a search, such as by a schema. */
  | { readonly operation: 'lookup'; readonly subject: string; readonly version: string | null }
  /** `id` may be a GUID. A deserializer may name the subject that it expects. */
  | { readonly operation: 'byId'; readonly subject: string | null; readonly id: string };

export type RegistryRefusal = {
  readonly kind: 'registryRefusal';
  /** A refusal replaces an earlier one with the same key. */
  readonly key: string;
  /** Null for a failed login at another route. */
  readonly request: RegistryRequest | null;
  readonly status: number;
  readonly errorCode: number;
  readonly message: string;
  /** The user of a failed login, or null if the request had no Basic credentials. */
  readonly user?: string | null;
  /** For a missing subject, the existing ones that no earlier event has named. The search for a typo waits for a failed test. */
  readonly newSubjects?: readonly string[];
};

export type RegistryEvent =
  | RegistryRefusal
  /** A later request shows that the client has continued after the refusal with this key. */
  | { readonly kind: 'registryContinued'; readonly key: string };

export type RegistryEventListener = (event: RegistryEvent) => void;

/** Decides which of a registry's requests a test's faults hit. */
export type RegistryFaultPort = {
  readonly isActive: boolean;
  /** `request` is null for other routes, and `line` has the method and the path. Returns null if no fault applies. */
  onRequest(
    request: RegistryRequest | null,
    line: string,
  ): { readonly status?: number; readonly delayMs?: number } | null;
};

/** The number of refusals that are kept. The oldest is evicted. */
export const REGISTRY_REFUSALS_MAX = 200;

export function registryRequestKey(request: RegistryRequest): string {
  return `${request.operation} ${request.operation === 'byId' ? request.id : request.subject}`;
}

/** Returns the key of the lookups that a serializer expects to fail before it registers a schema. */
export function lookupKeyOf(subject: string): string {
  return registryRequestKey({ operation: 'lookup', subject, version: null });
}
