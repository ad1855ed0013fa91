/** A record of the config topic or the status topic, as text. A null `value` is a tombstone. */
export type LogEntry = { readonly key: string; readonly value: string | null };
