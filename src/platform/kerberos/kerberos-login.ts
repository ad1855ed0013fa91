/** A client's Kerberos identity: its TGT, from a credential cache or a keytab, and its tickets for services. */
import { randomBytes } from 'node:crypto';
import { lookup, lookupService } from 'node:dns/promises';
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { getOrMake } from '../../base/collections/maps.ts';
import { RecentItems } from '../../base/collections/recent-items.ts';
import { UserError } from '../../base/user-error.ts';
import type {
  GssapiResult,
  InitiateGssapi,
  KerberosConfig,
} from '../../protocol/sasl/sasl-work.ts';
import { readUserFile } from '../files/user-file.ts';
import { nowMs, wallMs } from '../real-time.ts';
import { KdcClient } from './kdc-client.ts';
import { Krb5Config, krb5ConfigPaths } from './krb5-config.ts';
import {
  findCachePath,
  findKeytab,
  findPrincipal,
  type Keytab,
  readKeys,
  serviceNameOf,
} from './login-options.ts';
import type { Credential } from './protocol/credential.ts';
import { parseCredentialCache } from './protocol/credential-cache.ts';
import { Initiator } from './protocol/initiator.ts';
import { type Ambient, logIn, renew, requestTicket } from './protocol/kdc-exchanges.ts';
import { failureOf, KerberosConfigError, KerberosError } from './protocol/kerberos-error.ts';
import {
  grantedRealmOf,
  isSamePrincipal,
  type Principal,
  principalText,
  ticketGrantingService,
} from './protocol/principal.ts';
import { isUsable, TicketSlot } from './ticket-slot.ts';

const AMBIENT: Ambient = { wallMs, randomBytes };
const REALM_HOPS_MAX = 10;
const SHARED_LOGINS_MAX = 1000;
/** A ticket that no server has accepted for this long is replaced, because the service's key may have been rotated. */
const UNCONFIRMED_MS_MAX = 1000;

type Server = { readonly tickets: TicketSlot; unconfirmedSinceMs: number };

/** Clients with the same settings share a login, so that a process does not ask the KDC once for each of its clients. */
const loginsBySettings: RecentItems<KerberosLogin> = new RecentItems(SHARED_LOGINS_MAX);

export class KerberosLogin {
  private readonly krb5: Krb5Config;
  private readonly config: KerberosConfig;
  private readonly serviceName: string;
  private readonly keytab: Keytab | null;
  private readonly cachePath: string | null;
  private readonly kdcs: KdcClient;
  private readonly tgt: TicketSlot;
  private readonly serversByHost: Map<string, Server> = new Map();

  /** Returns the login with these settings, without contacting a KDC. Throws a `UserError` if they are unusable. */
  static of(config: KerberosConfig): KerberosLogin {
    const paths = krb5ConfigPaths(process.env);
    const key = JSON.stringify([config, [...config.options], paths, process.env['KRB5CCNAME']]);
    const login = loginsBySettings.find(key) ?? new KerberosLogin(config, new Krb5Config(paths));
    loginsBySettings.put(key, login);
    return login;
  }

  private constructor(config: KerberosConfig, krb5: Krb5Config) {
    checkFraction('sasl.kerberos.ticket.renew.window.factor', config.renewWindowFactor);
    checkFraction('sasl.kerberos.ticket.renew.jitter', config.renewJitter);
    this.krb5 = krb5;
    this.config = config;
    this.keytab = findKeytab(config.options, krb5);
    this.cachePath = findCachePath(config.options, krb5, process.env);
    if (this.cachePath === null) {
      if (this.keytab === null)
        throw new KerberosError('set useKeyTab=true or useTicketCache=true');
      readKeys(this.keytab);
    }
    this.serviceName = serviceNameOf(config);
    this.kdcs = new KdcClient(krb5);
    this.tgt = new TicketSlot(config, (held) => this.fetchTgt(held));
  }

  /** Starts a GSS-API context with the service on `host`. Throws a `UserError` if there is no ticket for it. */
  async initiate(host: string): Promise<Initiator> {
    const server = this.serverAt(host);
    if (nowMs() - server.unconfirmedSinceMs > UNCONFIRMED_MS_MAX) {
      server.unconfirmedSinceMs = Infinity;
      server.tickets.refreshInBackground();
    }
    const ticket = await server.tickets.get();
    server.unconfirmedSinceMs = Math.min(server.unconfirmedSinceMs, nowMs());
    return new Initiator(ticket, wallMs(), randomBytes);
  }

  /** Notes that the service on `host` has accepted its ticket. */
  confirm(host: string): void {
    this.serverAt(host).unconfirmedSinceMs = Infinity;
  }

  /** Returns the next token of a SASL exchange with the broker on `host`. Throws a `UserError`. */
  async step(host: string, context: object | null, received: Buffer): Promise<GssapiResult> {
    if (!(context instanceof Initiator)) {
      const initiator = await this.initiate(host);
      return { status: 'continued', token: initiator.firstToken, context: initiator };
    }
    const { token, isLast } = context.next(received);
    this.confirm(host);
    if (!isLast) return { status: 'continued', token, context };
    return { status: 'completed', token, name: principalText(context.credential.client) };
  }

  private serverAt(host: string): Server {
    return getOrMake(this.serversByHost, host, () => ({
      tickets: new TicketSlot(this.config, () => this.fetchServiceTicket(host)),
      unconfirmedSinceMs: Infinity,
    }));
  }

  /** Prefers a newer TGT in the cache, as Java does, then a new one from the keytab, and last renews the one it holds. */
  private async fetchTgt(held: Credential | null): Promise<Credential> {
    const { cachePath, keytab } = this;
    try {
      const cached = cachePath === null ? null : this.readCachedTgt(cachePath);
      if (cached !== null && cached.endMs > (held?.endMs ?? 0)) return cached;
    } catch (error) {
      if (!(error instanceof UserError) || (keytab === null && held === null)) throw error;
    }
    if (keytab !== null) {
      const keys = readKeys(keytab).map(({ key }) => key);
      return this.kdcs.run(keytab.principal.realm, logIn(keytab.principal, keys, AMBIENT));
    }
    const tgt = held!;
    if (tgt.renewUntilMs <= tgt.endMs) return tgt;
    return this.kdcs.run(tgt.service.realm, renew(tgt, AMBIENT));
  }

  private readCachedTgt(path: string): Credential {
    if (!existsSync(path))
      throw new KerberosError(`the credential cache ${path} does not exist: run kinit`);
    const { principal, credentials } = parseCredentialCache(readUserFile(path), path);
    const wanted = findPrincipal(this.config.options, this.krb5) ?? principal;
    const service = ticketGrantingService(wanted.realm);
    const tgt = credentials.findLast(
      (it) => isSamePrincipal(it.client, wanted) && isSamePrincipal(it.service, service),
    );
    if (tgt !== undefined && isUsable(tgt)) return tgt;
    const problem = tgt === undefined ? 'has no' : 'has only an expired';
    throw new KerberosError(
      `the credential cache ${path} ${problem} ticket of ${principalText(wanted)}: run kinit`,
    );
  }

  /** Asks the client's KDC, and follows the TGTs with which one realm's KDC refers to the next (RFC 6806). */
  private async fetchServiceTicket(address: string): Promise<Credential> {
    const host = await this.hostNameOf(address);
    const components = [this.serviceName, host];
    let hostRealm = this.krb5.realmOf(host);
    let ticket = await this.tgt.get();
    for (let hop = 0; hop < REALM_HOPS_MAX; hop++) {
      const realm = grantedRealmOf(ticket.service);
      if (realm === null) return ticket;
      if (realm === hostRealm) hostRealm = undefined;
      const service: Principal =
        hostRealm === undefined ? { components, realm } : ticketGrantingService(hostRealm, realm);
      ticket = await this.kdcs.run(
        realm,
        requestTicket(ticket, service, this.krb5.sessionKeyTypes, AMBIENT),
      );
    }
    throw new KerberosError(`the KDCs refer to each other in a loop for ${components.join('/')}`);
  }

  /** Like Java, replaces an IP address with its host name, and a short name with the qualified one. */
  private async hostNameOf(address: string): Promise<string> {
    const host = address.toLowerCase().replace(/\.$/, '');
    const isAddress = isIP(host) !== 0;
    if (!isAddress && (host.includes('.') || this.krb5.isOff('dns_canonicalize_hostname'))) {
      return host;
    }
    const name = await lookup(host)
      .then((found) => lookupService(found.address, 0))
      .then(({ hostname }) => hostname.toLowerCase())
      .catch(() => host);
    return isAddress || name.startsWith(`${host}.`) ? name : host;
  }
}

/** Produces a client's next SASL token. It never rejects. */
export async function initiateGssapi({
  login,
  host,
  context,
  token,
}: InitiateGssapi): Promise<GssapiResult> {
  try {
    return await KerberosLogin.of(login).step(host, context, token);
  } catch (error) {
    return failureOf(error);
  }
}

function checkFraction(key: string, value: number): void {
  if (value >= 0 && value <= 1) return;
  throw new KerberosConfigError(key, `${key} must be a number from 0 to 1`);
}
