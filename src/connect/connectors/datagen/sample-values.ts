/** Sample values that several quickstarts share. The IP addresses are reserved for documentation (RFC 5737). */
import { pattern } from './schema-builders.ts';

export const FIRST_NAMES: readonly string[] =
  'Ada Ben Cleo Dev Eli Fay Gus Hana Ivo June Kai Lena Milo'.split(' ');
export const LAST_NAMES: readonly string[] =
  'Abbott Brandt Costa Dvorak Evans Fuentes Gupta Holm Ito Jensen Khan'.split(' ');
export const CITIES: readonly string[] = [
  'Albany',
  'Boise',
  'Denver',
  'Madison',
  'Portland',
  'Reno',
  'Tucson',
];
/** The state of each of `CITIES`. */
export const STATE_CODES: readonly string[] = ['NY', 'ID', 'CO', 'WI', 'OR', 'NV', 'AZ'];
export const IP_ADDRESS: object = pattern('203\\.0\\.113\\.[1-9][0-9]?');
