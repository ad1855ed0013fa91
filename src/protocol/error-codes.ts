/** Kafka's error codes. Import them from here instead of from `generated/`. */
import { ErrorCode, retriableErrorCodes } from './generated/error-codes.ts';

export { ErrorCode };

const errorNameByCode: ReadonlyMap<number, string> = new Map(
  Object.entries(ErrorCode).map(([name, code]) => [code, name]),
);

/** Returns the name of an error code, or `ERROR_<code>` if Apache Kafka does not define it. */
export function errorName(code: number): string {
  return errorNameByCode.get(code) ?? `ERROR_${code}`;
}

/** Whether Kafka's own clients retry after this error (RetriableException). */
export function isRetriable(code: number): boolean {
  return retriableErrorCodes.has(code);
}
