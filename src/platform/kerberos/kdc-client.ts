/** Finds the KDCs of a realm and talks to them over TCP, which every KDC must support (RFC 4120, section 7.2.2). */
import { resolveSrv } from 'node:dns/promises';
import { connect } from 'node:net';
import { messageOf } from '../../base/error-message.ts';
import { type HostAndPort, hostAndPortText } from '../../protocol/config/endpoints.ts';
import { FrameSplitter } from '../net/frame-splitter.ts';
import { clearTimeout, setTimeout } from '../real-time.ts';
import type { Krb5Config } from './krb5-config.ts';
import type { Credential } from './protocol/credential.ts';
import type { KdcExchange } from './protocol/kdc-exchanges.ts';
import { KerberosError, parsing } from './protocol/kerberos-error.ts';

const KDC_PORT = 88;
const TIMEOUT_MS = 5000;
const REPLY_BYTES_MAX = 1 << 20;
const ADDRESS = /^(?:tcp\/)?(?:\[([^\]]+)\]|([^:/\s]+))(?::(\d{1,5}))?$/;

export class KdcClient {
  private readonly krb5: Krb5Config;
  private readonly timeoutMs: number;
  /** The KDC of each realm that has answered last. It is asked first, so that a dead one delays only one request. */
  private readonly preferredByRealm: Map<string, string> = new Map();

  /** `timeoutMs` limits each request to one KDC. */
  constructor(krb5: Krb5Config, timeoutMs: number = TIMEOUT_MS) {
    this.krb5 = krb5;
    this.timeoutMs = timeoutMs;
  }

  /** Runs an exchange with a KDC of the realm. Throws a `KerberosError`, which is retriable if no KDC has answered. */
  async run(realm: string, exchange: KdcExchange): Promise<Credential> {
    let step = exchange.next();
    while (step.done !== true) {
      const reply = await this.ask(realm, step.value);
      step = parsing(`the reply of the KDC of ${realm}`, () => exchange.next(reply));
    }
    return step.value;
  }

  private async ask(realm: string, request: Buffer): Promise<Buffer> {
    const preferred = this.preferredByRealm.get(realm);
    const kdcs = [...(await this.locate(realm))];
    kdcs.sort((a, b) => Number(b === preferred) - Number(a === preferred));
    const failures: string[] = [];
    for (const kdc of kdcs) {
      try {
        const reply = await send(parseAddress(kdc), request, this.timeoutMs);
        this.preferredByRealm.set(realm, kdc);
        return reply;
      } catch (error) {
        failures.push(`${kdc} (${messageOf(error)})`);
      }
    }
    throw new KerberosError(`cannot reach a KDC of ${realm}: ${failures.join(', ')}`, true);
  }

  private async locate(realm: string): Promise<readonly string[]> {
    const listed = this.krb5.kdcsOf(realm);
    if (listed.length > 0) return listed;
    const missing = `krb5.conf lists no KDC for the realm ${realm}`;
    if (this.krb5.isOff('dns_lookup_kdc')) throw new KerberosError(missing);
    const records = await resolveSrv(`_kerberos._tcp.${realm}`).catch((error) => {
      const isRetriable = !['ENOTFOUND', 'ENODATA'].includes(error.code);
      throw new KerberosError(`${missing}, and neither does DNS (${error.code})`, isRetriable);
    });
    records.sort((a, b) => a.priority - b.priority || b.weight - a.weight);
    return records.map(({ name, port }) => hostAndPortText(name, port));
  }
}

function parseAddress(text: string): HostAndPort {
  const [, ipv6, host = ipv6, port = KDC_PORT] = ADDRESS.exec(text) ?? [];
  if (host === undefined) throw new Error('expected HOST or HOST:PORT');
  return { host, port: Number(port) };
}

function send(address: HostAndPort, request: Buffer, timeoutMs: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const socket = connect(address);
    const timer = setTimeout(
      () => socket.destroy(new Error(`no reply in ${timeoutMs} ms`)),
      timeoutMs,
    );
    const splitter = new FrameSplitter(REPLY_BYTES_MAX, (reply) => {
      resolve(Buffer.from(reply));
      socket.destroy();
    });
    socket.on('data', (chunk: Buffer) => {
      try {
        splitter.push(chunk);
      } catch {
        socket.destroy(new Error('its reply is not a Kerberos message'));
      }
    });
    socket.on('error', (error: NodeJS.ErrnoException) =>
      reject(new Error(error.code ?? error.message)),
    );
    socket.on('close', () => {
      clearTimeout(timer);
      reject(new Error('it closed the connection'));
    });
    const length = Buffer.alloc(4);
    length.writeUInt32BE(request.length);
    socket.write(Buffer.concat([length, request]));
  });
}
