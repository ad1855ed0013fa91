import { UserError } from '../base/user-error.ts';

/** A script needs what is not imitated here. The error ends the whole script, and its message completes "because …". */
export class RefusalError extends UserError {}
