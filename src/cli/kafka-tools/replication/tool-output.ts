/** What the actions of kafka-reassign-partitions share in their output. */
import { UserError } from '../../../base/user-error.ts';

/** A failure that the tool prints as it is. It prints any other error after `Error: `. */
export class ReassignmentFailure extends UserError {}
