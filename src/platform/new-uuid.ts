/** Generates ids that are needed outside a broker, such as cluster ids and directory ids during formatting. */
import { randomUuid, type Uuid } from '../base/uuid.ts';
import { randomBytes } from './random-bytes.ts';

export function newUuid(): Uuid {
  return randomUuid({ bytes: randomBytes });
}
