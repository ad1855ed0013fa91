// Runs MIT's KDC (Debian's krb5-kdc and krb5-admin-server) for throwaway realms, on loopback and from one directory.
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { accepts } from './accepts.js';
import { freePort } from './free-port.js';
import { Child } from './process/child.js';
import { run } from './run.js';

export const REALM = 'ODRADEK.TEST';
export const ENCRYPTION_TYPES = [
  'aes256-cts-hmac-sha1-96',
  'aes128-cts-hmac-sha1-96',
  'aes256-cts-hmac-sha384-192',
  'aes128-cts-hmac-sha256-128',
];

export class Kdc {
  /** Creates the realms, of which the first is the default one, and starts the KDC. */
  static async start(directory, realms = [REALM]) {
    mkdirSync(directory, { recursive: true });
    const kdc = new Kdc(directory, realms, await freePort());
    for (const realm of realms) {
      await kdc.run('kdb5_util', '-r', realm, 'create', '-s', '-P', 'master-secret');
    }
    await kdc.start();
    return kdc;
  }

  constructor(directory, realms, port) {
    this.directory = directory;
    this.realms = realms;
    this.port = port;
    const file = join(directory, 'krb5.conf');
    writeFileSync(file, this.configText());
    /** Points MIT's programs, Go's clients, Java and Odradek at this KDC. */
    this.environment = {
      KRB5_CONFIG: file,
      KRB5_KDC_PROFILE: join(directory, 'kdc.conf'),
      KRB5CCNAME: `FILE:${join(directory, 'default.ccache')}`,
      JDK_JAVA_OPTIONS: `-Djava.security.krb5.conf=${file}`,
      PATH: `${process.env['PATH']}${delimiter}/usr/sbin`,
    };
    const ofRealms = realms.map(
      (realm) => `  ${realm} = {
    database_name = ${directory}/${realm}
    key_stash_file = ${directory}/${realm}.stash
    max_renewable_life = 1d
    supported_enctypes = ${ENCRYPTION_TYPES.map((type) => `${type}:normal`).join(' ')}
  }\n`,
    );
    const listen = `kdc_listen = 127.0.0.1:${port}\n  kdc_tcp_listen = 127.0.0.1:${port}`;
    writeFileSync(
      this.environment.KRB5_KDC_PROFILE,
      `[kdcdefaults]\n  ${listen}\n[realms]\n${ofRealms.join('')}[logging]\n  default = FILE:${this.logFile}\n`,
    );
  }

  get logFile() {
    return join(this.directory, 'kdc.log');
  }

  /** Returns the clients' krb5.conf, which turns off every DNS lookup. */
  configText() {
    const ofRealms = this.realms.map(
      (realm) => `  ${realm} = {\n    kdc = 127.0.0.1:${this.port}\n  }\n`,
    );
    return `[libdefaults]
  default_realm = ${this.realms[0]}
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  qualify_shortname = ""
  rdns = false
  udp_preference_limit = 1
  default_tkt_enctypes = ${ENCRYPTION_TYPES.join(' ')}
  default_tgs_enctypes = ${ENCRYPTION_TYPES.join(' ')}
[realms]
${ofRealms.join('')}[domain_realm]
  localhost = ${this.realms[0]}
`;
  }

  async start() {
    const args = ['-n', ...this.realms.flatMap((realm) => ['-r', realm])];
    const env = { ...process.env, ...this.environment };
    const kdc = new Child('krb5kdc', args, { env });
    this.stop = () => kdc.kill();
    await kdc.until('the KDC to listen', () => accepts(`127.0.0.1:${this.port}`), 60_000);
  }

  run(command, ...args) {
    return run(command, args, { env: this.environment });
  }

  /** Runs a command of kadmin, given as words. */
  admin(words, realm = this.realms[0]) {
    return this.run('kadmin.local', '-r', realm, ...words);
  }

  /** Creates a principal with random keys, and adds them to the keytab. `options` are those of kadmin's addprinc. */
  async addPrincipal(name, keytab, ...options) {
    const realm = name.split('@')[1];
    await this.admin(['addprinc', '-randkey', ...options, name], realm);
    await this.admin(['ktadd', '-k', keytab, '-norandkey', name], realm);
  }
}

/** Returns a `sasl.jaas.config` value with these options of Java's Kerberos module. */
export function kerberosModule(options) {
  const pairs = Object.entries(options).map(([name, value]) => `${name}="${value}"`);
  return `com.sun.security.auth.module.Krb5LoginModule required ${pairs.join(' ')};`;
}

export function keytabModule(keyTab, principal) {
  return kerberosModule({ useKeyTab: true, storeKey: true, keyTab, principal });
}
