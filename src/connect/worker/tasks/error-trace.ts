/** Describes errors for task statuses and dead letter headers. A plug-in may throw any value. */
import { messageOf } from '../../../base/error-message.ts';
import { ConnectError } from '../../data/errors.ts';

const CAUSES_MAX = 10;

/** Returns the name of Java's exception for a Connect error, which existing tools match on, or else the error's name. */
export function errorClassName(error: unknown): string {
  if (error instanceof ConnectError) return error.javaClass;
  return error instanceof Error ? error.name : 'Error';
}

/** Returns the trace of a status. The root cause comes first, because tools often show only the first line. */
export function errorTrace(error: unknown): string {
  return describeChain(error).reverse().join('Wrapped by: ');
}

/** Returns the trace of a dead letter, in the order of a Java stack trace. */
export function javaErrorTrace(error: unknown): string {
  return describeChain(error).join('Caused by: ');
}

/** Describes the error and then its causes, each with its stack frames. */
function describeChain(error: unknown): string[] {
  const parts: string[] = [];
  for (let at = error; parts.length === 0 || (at != null && parts.length < CAUSES_MAX); ) {
    const stack = at instanceof Error ? (at.stack ?? '') : '';
    const frames = stack.split('\n').filter((line) => line.startsWith('    at '));
    parts.push(
      `${errorClassName(at)}: ${messageOf(at)}\n${frames.map((it) => `\t${it.trim()}\n`).join('')}`,
    );
    at = at instanceof Error ? at.cause : undefined;
  }
  return parts;
}
