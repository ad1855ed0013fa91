import { UserError } from '../base/user-error.ts';

/**
 * A script, or the container in which it runs, needs something that Odradek does not imitate. The error ends the whole script,
 * and its message completes "because …".
 */
export class RefusalError extends UserError {}
