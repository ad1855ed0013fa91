/** Validates what applications pass to the API. An unknown option is an error, never ignored. */
import { messageOf } from '../../base/error-message.ts';
import { tryParseShortDuration } from '../../base/text/short-duration.ts';
import type { InternalCodec } from '../core/codec.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';
import type { ErrorAction, OnError } from '../core/plan/graph.ts';

/**
 * The longest accepted duration, about 3,000 years. The sum of a timestamp and a few such durations is still a safe
 * integer.
 */
const DURATION_MAX_MS = 1e14;

function show(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') return 'a function';
  if (Array.isArray(value)) return 'an array';
  if (value instanceof Promise) return 'a promise: add await';
  if (value instanceof Date) return 'a Date';
  return value === null || typeof value !== 'object' ? String(value).slice(0, 40) : 'an object';
}

export function invalid(what: string, expected: string, value: unknown): TopologyError {
  return new TopologyError(`${what} must be ${expected}, but is ${show(value)}`);
}

export function toMs(what: string, duration: unknown, minMs = 0): number {
  const ms = tryParseShortDuration(String(duration)) ?? duration;
  if (typeof ms === 'number' && Number.isInteger(ms) && ms >= minMs && ms <= DURATION_MAX_MS)
    return ms;
  throw invalid(what, `a duration of at least ${minMs} ms, such as 500 or '15m'`, duration);
}

/** Returns `name`, or throws unless it is a valid topic name. Names of steps and stores become parts of topic names. */
export function requireName(subject: string, name: unknown): string {
  if (typeof name === 'string' && /^(?!\.\.?$)[\w.-]{1,249}$/.test(name)) return name;
  throw invalid(`the name of ${subject}`, "1 to 249 letters, digits, '.', '_' or '-'", name);
}

export function requireCodec(what: string, value: unknown): InternalCodec {
  const codec = value as InternalCodec | undefined;
  if (typeof codec?.encode === 'function' && typeof codec.decode === 'function') return codec;
  throw invalid(what, 'a codec, such as text or json()', value);
}

/**
 * Returns `callback`, or throws if it is not a synchronous function. A promise would be stored or forwarded as if it
 * were the value.
 */
export function syncCallback<Fn>(subject: string, callback: Fn): Fn {
  if (typeof callback !== 'function')
    throw invalid(`the callback of ${subject}`, 'a function', callback);
  if (!callback.constructor.name.startsWith('Async')) return callback;
  throw new TopologyError(
    `the callback of ${subject} must be synchronous: use mapValuesAsync() or foreachAsync() for async work`,
  );
}

export class Options {
  /** The function that received the options, for messages. */
  readonly subject: string;
  private readonly values: Readonly<Record<string, unknown>>;

  constructor(subject: string, values: unknown, known: readonly string[]) {
    if (values !== undefined && (typeof values !== 'object' || values === null)) {
      throw invalid(`the options of ${subject}`, 'an object', values);
    }
    this.subject = subject;
    this.values = (values ?? {}) as Record<string, unknown>;
    for (const [name, value] of Object.entries(this.values)) {
      if (value === undefined || known.includes(name)) continue;
      throw new TopologyError(
        `${subject} has no option "${name}"; its options are ${known.join(', ')}`,
      );
    }
  }

  raw(name: string): unknown {
    return this.values[name];
  }

  required<Value>(name: string, value: Value | undefined): Value {
    if (value === undefined) throw new TopologyError(`${this.subject} needs the option "${name}"`);
    return value;
  }

  /**
   * Returns an option's value as converted by `parse`, or undefined if it is absent. `parse` also receives a
   * description of the option for error messages.
   */
  read<Value>(name: string, parse: (what: string, value: unknown) => Value): Value | undefined {
    const value = this.values[name];
    return value === undefined
      ? undefined
      : parse(`the option "${name}" of ${this.subject}`, value);
  }

  name(name = 'name'): string | undefined {
    return this.read(name, (_what, value) => requireName(this.subject, value));
  }

  codec(name: string): InternalCodec | undefined {
    return this.read(name, requireCodec);
  }

  duration(name: string, minMs = 0): number | undefined {
    return this.read(name, (what, value) => toMs(what, value, minMs));
  }

  integer(name: string, min: number, max: number = Number.MAX_SAFE_INTEGER): number | undefined {
    return this.read(name, (what, value) => requireInteger(what, value, min, max));
  }

  text(name: string): string | undefined {
    return this.read(name, (what, value) => {
      if (typeof value === 'string' && value !== '') return value;
      throw invalid(what, 'a non-empty string', value);
    });
  }

  oneOf<const Choice>(name: string, choices: readonly Choice[]): Choice | undefined {
    return this.read(name, (what, value) => {
      if (choices.includes(value as Choice)) return value as Choice;
      throw invalid(what, choices.map(show).join(' or '), value);
    });
  }

  flag(name: string): boolean | undefined {
    return this.oneOf(name, [true, false]);
  }

  callback<Fn>(name: string): Fn | undefined {
    return this.read(name, (what, value) => syncCallback(what, value as Fn));
  }

  onError(name = 'onError'): OnError | undefined {
    return this.read(name, (what, value): OnError => {
      if (typeof value !== 'function') return errorAction(what, value);
      syncCallback(what, value);
      return (error, record) => {
        try {
          return errorAction(`the result of ${what}`, value(error, record));
        } catch (cause) {
          // A `StreamsError` stops the instance. Any other error would reach the handler again, in the step upstream.
          throw new StreamsError(
            `${what} failed: ${messageOf(cause)}. It was called because ${error.message}`,
            { cause },
          );
        }
      };
    });
  }
}

function errorAction(what: string, value: unknown): ErrorAction {
  if (value === 'fail' || value === 'skip') return value;
  if (typeof value !== 'object') throw invalid(what, "'fail', 'skip' or { deadLetter }", value);
  const action = new Options(what, value, ['deadLetter']);
  const name = action.required('deadLetter', action.raw('deadLetter'));
  if (typeof name !== 'string') throw invalid(`"deadLetter" in ${what}`, "a topic's name", name);
  return { deadLetter: requireName(`the dead letter topic in ${what}`, name) };
}

export function requireInteger(what: string, value: unknown, min: number, max: number): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max)
    return value;
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  throw invalid(what, `an integer ${range}`, value);
}
