/**
 * The server side of SASL/GSSAPI. The SASL worker processes each token, because that takes the keytab, which must stay
 * out of recordings, and code that a broker without Kerberos does not load (`platform/kerberos`).
 */
import type { AcceptGssapi, GssapiResult, SaslOutcome } from '../../../protocol/sasl/sasl-work.ts';
import { completed, type SaslExchange, type SaslStep } from './sasl-exchange.ts';

export class GssapiExchange implements SaslExchange {
  private readonly listener: AcceptGssapi['listener'];
  private context: object | null = null;

  constructor(listener: AcceptGssapi['listener']) {
    this.listener = listener;
  }

  respond(token: Buffer): SaslStep {
    const { listener, context } = this;
    // The token is a view of a frame, whose memory may be reused before the work runs.
    const work = { kind: 'acceptGssapi', listener, context, token: Buffer.from(token) } as const;
    return { kind: 'working', work };
  }

  resume(outcome: SaslOutcome): SaslStep {
    const result = outcome as GssapiResult;
    switch (result.status) {
      case 'continued':
        this.context = result.context;
        return { kind: 'continued', token: result.token };
      case 'completed':
        return completed(result.name);
      case 'failed':
        return {
          kind: 'refused',
          message: null,
          reason: result.reason,
          isRetriable: result.isRetriable,
        };
    }
  }
}
