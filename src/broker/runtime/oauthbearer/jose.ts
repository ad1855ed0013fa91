/** Loads `jose` lazily, so that startup pays for it only if a listener accepts signed tokens. */
import type * as Jose from 'jose';
import { loadPackage } from '../../../base/load-package.ts';

export function jose(): typeof Jose {
  return loadPackage('jose') as typeof Jose;
}
