/** Does the SASL worker's GSSAPI work. Only a node that uses Kerberos imports this file, and with it the protocol. */
import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import { initiateGssapi, KerberosLogin } from '../../platform/kerberos/kerberos-login.ts';
import { KerberosService } from '../../platform/kerberos/kerberos-service.ts';
import { failureOf, KerberosConfigError } from '../../platform/kerberos/protocol/kerberos-error.ts';
import { ReplayCache } from '../../platform/kerberos/protocol/replay-cache.ts';
import { ConfigError } from '../../protocol/config/config-value.ts';
import { GSSAPI } from '../../protocol/sasl/login-modules.ts';
import type {
  AcceptGssapi,
  GssapiResult,
  InitiateGssapi,
  KerberosConfig,
} from '../../protocol/sasl/sasl-work.ts';
import { KERBEROS_EXAMPLE } from '../core/authentication/sasl-config.ts';
import type { ListenerConfig } from '../core/config/listener-config.ts';

type Loaded = { readonly settings: string; readonly service: KerberosService };

export class KerberosWorker {
  private readonly logger: BrokerLogger;
  /** One cache serves all listeners, because they may have the same principal. */
  private readonly replays: ReplayCache = new ReplayCache();
  private readonly loadedByListener: Map<string, Loaded> = new Map();

  constructor(logger: BrokerLogger) {
    this.logger = logger;
  }

  /** Throws a `ConfigError` if the listener could not authenticate any client with these settings. */
  checkListener(listener: ListenerConfig, kerberos: AcceptGssapi['listener']): void {
    asConfigError(listener, () => this.load(kerberos));
  }

  /** Like `checkListener`, but keeps the keys until the listener is closed or its settings change. */
  openListener(listener: ListenerConfig, kerberos: AcceptGssapi['listener']): void {
    const loaded = asConfigError(listener, () => this.load(kerberos));
    this.loadedByListener.set(listener.listenerName, loaded);
  }

  closeListener(name: string): void {
    this.loadedByListener.delete(name);
  }

  /** Throws a `ConfigError` if this node could not authenticate to its peers. The KDC need not be up. */
  checkLogin(listener: ListenerConfig, login: KerberosConfig): void {
    asConfigError(listener, () => KerberosLogin.of(login));
  }

  async run(work: AcceptGssapi | InitiateGssapi): Promise<GssapiResult> {
    if (work.kind === 'initiateGssapi') return initiateGssapi(work);
    try {
      const { listener, context, token } = work;
      return this.load(listener).service.step(context, token);
    } catch (error) {
      return failureOf(error);
    }
  }

  /** Reads the keytab only if no open listener has the same settings. */
  private load(kerberos: AcceptGssapi['listener']): Loaded {
    const settings = settingsOf(kerberos);
    for (const loaded of this.loadedByListener.values())
      if (loaded.settings === settings) return loaded;
    return { settings, service: new KerberosService(kerberos, this.replays, this.logger) };
  }
}

/** Returns the settings that a `KerberosService` reads, as text. The object itself is new each time the config is read. */
function settingsOf({ options, rules }: AcceptGssapi['listener']): string {
  return JSON.stringify([[...options], rules]);
}

function asConfigError<Result>(listener: ListenerConfig, check: () => Result): Result {
  try {
    return check();
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    if (error instanceof KerberosConfigError) {
      throw new ConfigError(
        listener.setKeyOf(error.key),
        null,
        error.message,
        'a value as for Apache Kafka',
      );
    }
    const key = listener.keyOf('sasl.jaas.config', GSSAPI);
    throw new ConfigError(key, null, `${key}: ${error.message}`, KERBEROS_EXAMPLE);
  }
}
