/**
 * A failure that the user can understand and fix, such as an invalid command line, input or file. The CLI prints its
 * message without a stack trace and exits with 1.
 */
export class UserError extends Error {
  override name = 'UserError';
}
