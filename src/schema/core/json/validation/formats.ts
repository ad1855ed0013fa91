/** The values of `format` that are checked. The checks come from `ajv-formats`, loaded on first use. */
import { loadPackage } from '../../../../base/load-package.ts';

type TextTest = RegExp | ((text: string) => boolean);
type Formats = { readonly [name: string]: TextTest | { readonly validate: TextTest } };

/**
 * The formats that are validated: those of drafts 4 to 7. `ajv-formats` has others, such as `url`, that take quadratic
 * time.
 */
const CHECKED_FORMATS: ReadonlySet<string> = new Set([
  'date',
  'date-time',
  'time',
  'email',
  'hostname',
  'ipv4',
  'ipv6',
  'uri',
  'uri-reference',
  'uri-template',
  'json-pointer',
  'relative-json-pointer',
  'regex',
]);

/** Returns the test for a `format` value, or null if the format is not validated. */
export function formatTest(name: string): ((text: string) => boolean) | null {
  if (!CHECKED_FORMATS.has(name)) return null;
  const { fullFormats } = loadPackage('ajv-formats/dist/formats.js') as { fullFormats: Formats };
  const format = fullFormats[name]!;
  const test = 'validate' in format ? format.validate : format;
  return test instanceof RegExp ? (text) => test.test(text) : test;
}
