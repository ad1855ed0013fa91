/** The server side of SASL/PLAIN (RFC 4616), with the error messages of Apache Kafka's PlainSaslServer. */
import { isEqualInConstantTime } from '../../../base/hash.ts';
import {
  completed,
  failedWithMessage,
  nothingToResume,
  type SaslExchange,
  type SaslStep,
} from './sasl-exchange.ts';

/** Returns a user's password, or undefined for an unknown user. */
export type FindPassword = (name: string) => string | undefined;

export class PlainExchange implements SaslExchange {
  readonly resume: () => never = nothingToResume;
  private readonly findPassword: FindPassword;

  constructor(findPassword: FindPassword) {
    this.findPassword = findPassword;
  }

  respond(token: Buffer): SaslStep {
    const parts = token.toString('utf8').split('\0');
    if (parts.length !== 3) {
      // Cap the count of NUL-separated parts at four, as Apache Kafka does in this error message.
      const count = Math.min(parts.length, 4);
      return failedWithMessage(`Invalid SASL/PLAIN response: expected 3 tokens, got ${count}`);
    }
    const [authorizationId, name, password] = parts as [string, string, string];
    if (name === '') return failedWithMessage('Authentication failed: username not specified');
    if (password === '') return failedWithMessage('Authentication failed: password not specified');
    const expected = this.findPassword(name);
    // Compare the password even for an unknown user, so that the response time does not reveal which users exist.
    const isRight = isEqualInConstantTime(password, expected ?? '');
    if (expected === undefined || !isRight) {
      return failedWithMessage('Authentication failed: Invalid username or password');
    }
    if (authorizationId !== '' && authorizationId !== name) {
      return failedWithMessage(
        'Authentication failed: Client requested an authorization id that is different from username',
      );
    }
    return completed(name);
  }
}
