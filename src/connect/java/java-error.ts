/** Turns Java's exceptions into Connect errors with the same class names, messages, frames and causes. */
import { messageOf } from '../../base/error-message.ts';
import { ConnectError, DataError, RetriableError } from '../data/errors.ts';

/** An exception and its causes, from Errors.java. */
export type JavaThrowable = readonly {
  readonly className: string;
  readonly message: string;
  readonly isRetriable: boolean;
  readonly frames: readonly string[];
}[];

export function javaError(chain: JavaThrowable, redact: (text: string) => string): ConnectError {
  const [first, ...causes] = chain;
  if (first === undefined)
    return new ConnectError('The plug-in has reported an error without an exception');
  const options = causes.length === 0 ? {} : { cause: javaError(causes, redact) };
  const Permanent = first.className.endsWith('.DataException') ? DataError : ConnectError;
  const error = new (first.isRetriable ? RetriableError : Permanent)(
    redact(first.message),
    options,
  );
  return Object.assign(withFrames(error, first.frames), { javaClass: first.className });
}

/** Kafka retries only `poll`, `put` and the stages of a record. Any other failure is permanent. */
export function throwPermanent(error: unknown): never {
  throw error instanceof RetriableError ? new ConnectError(error.message, { cause: error }) : error;
}

/** Returns the messages of an error and its causes in one line, for a response that has no trace. */
export function messageWithCauses(error: unknown): string {
  let text = messageOf(error);
  for (let at = (error as Error).cause; at instanceof Error; at = at.cause)
    if (!text.includes(at.message)) text += `: ${at.message}`;
  return text;
}

export function withFrames<Thrown extends Error>(error: Thrown, frames: readonly string[]): Thrown {
  error.stack = [error.message, ...frames.map((frame) => `    at ${frame}`)].join('\n');
  return error;
}
