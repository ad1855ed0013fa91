/**
 * A cleanup function that a test hands to the Jest environment. Only the environment knows when a test and all its
 * hooks are done.
 */

export type Cleanup = (hasFailed: boolean, errors?: readonly unknown[]) => Promise<void>;

/** The key of Jest's `beforeEach` in the tests' global object, which lacks that function with `injectGlobals: false`. */
export const BEFORE_EACH_KEY: unique symbol = Symbol.for('odradek.beforeEach');

/** The key of the list of pending cleanups in the tests' global object. */
export const CLEANUPS_KEY: unique symbol = Symbol.for('odradek.endings');
