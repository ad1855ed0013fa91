/** The result of comparing two schemas, which all schema types share. */

/** One way in which a reader schema cannot read the data of a writer schema. */
export type Incompatibility = {
  /** The message of Confluent's registry, which its API returns. */
  readonly message: string;
  /** Returns the explanation for users, which names fields where the message has positions or numbers. */
  reasons(): string[];
};

/** Formats a reason. `field` is undefined if it concerns the whole schema. */
export function reasonText(field: string | undefined, problem: string, errorType: string): string {
  return `${field === undefined ? '' : `${field}: `}${problem} (${errorType})`;
}
