/**
 * Validates the options of `startBroker` and `startCluster`. A misspelled option would otherwise silently get its
 * default.
 */
import { nearestWord } from '../base/text/nearest-word.ts';

/**
 * Maps every option of a function to its `typeof` result, or to its allowed values. The compiler ensures that none is
 * missing. `any` means that the function validates the option itself.
 */
export type OptionTypes<Options> = {
  readonly [name in keyof Options]-?:
    | 'any'
    | 'boolean'
    | 'function'
    | 'number'
    | 'object'
    | 'string'
    | readonly string[];
};

/**
 * Throws a `TypeError` for an unknown option or a wrong type. For example, `tls: 'yes'` must not be treated as false.
 */
export function checkOptions<Options extends object>(
  functionName: string,
  options: Options,
  types: OptionTypes<Options>,
): void {
  // Reject a non-object: `startBroker(0)` would otherwise silently use the default port, 9092.
  if (typeof options !== 'object' || options === null) {
    throw new TypeError(`${functionName}: the options must be an object, not ${options}`);
  }
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(types, name)) {
      const known = Object.keys(types);
      const meant = nearestWord(name, known);
      const guess = meant === null ? '' : `. Did you mean ${meant}?`;
      throw new TypeError(
        `${functionName} has no option ${name}: valid options are ${known.join(', ')}${guess}`,
      );
    }
    const type = types[name as keyof Options];
    if (type === 'any') continue;
    if (typeof type === 'object') {
      if (value === undefined || type.includes(value)) continue;
      throw new TypeError(
        `${functionName}: ${name} must be one of ${type.join(', ')}, not ${value}`,
      );
    }
    const isOther = Array.isArray(value) || value === null || Number.isNaN(value);
    if (value === undefined || (typeof value === type && !isOther)) continue;
    const article = type === 'object' ? 'an' : 'a';
    throw new TypeError(`${functionName}: ${name} must be ${article} ${type}`);
  }
}
