/** A database server that stops during the TLS handshake is an outage, so the task must retry. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { MysqlConnection } from '../../../../src/connect/connectors/sql/mysql-connection.ts';
import { PostgresConnection } from '../../../../src/connect/connectors/sql/postgres-connection.ts';
import { ConnectError, RetriableError } from '../../../../src/connect/data/errors.ts';

const LOGIN = { host: '127.0.0.1', database: 'd', user: 'u', password: 'p' };
/** The start of a TLS handshake record. */
const CLIENT_HELLO = Buffer.from([0x16, 0x03]);

/** Returns MySQL's initial handshake packet, with the capability of TLS. */
function mysqlGreeting(): Buffer {
  const body = Buffer.concat([
    Buffer.from('\x0a8.0.0\0\x01\0\0\0scramble\0', 'latin1'),
    // The lower capabilities, the character set, the status, the upper capabilities and the scramble's length.
    Buffer.from([0xdf, 0xff, 0xff, 0x02, 0x00, 0x0f, 0x00, 0x15]),
    Buffer.alloc(10),
    Buffer.from('twelve bytes\0mysql_native_password\0'),
  ]);
  return Buffer.concat([Buffer.from([body.length, 0, 0, 0]), body]);
}

const DATABASES = {
  MySQL: {
    offerTls: (socket: Socket) => socket.write(mysqlGreeting()),
    open: (port: number, signal: AbortSignal) =>
      MysqlConnection.open(
        {
          ...{ ...LOGIN, port, allowPublicKeyRetrieval: false },
          ...{ connectTimeoutMs: 0, responseTimeoutMs: 0 },
          ...{ sslMode: 'required', trustStore: null, keyStore: null, minTlsVersion: 'TLSv1.2' },
        },
        signal,
        async () => {},
      ),
  },
  PostgreSQL: {
    offerTls: (socket: Socket) => socket.once('data', () => socket.write('S')),
    open: (port: number, signal: AbortSignal) =>
      PostgresConnection.open(
        {
          ...{ ...LOGIN, port, sslMode: 'require' },
          ...{ sslRootCert: null, sslCert: null, sslKey: null, sslPassword: null },
        },
        signal,
      ),
  },
};

describe.each(Object.entries(DATABASES))('%s', (_name, { offerTls, open }) => {
  /** Returns the error of a connection to a server that calls `respond` when the TLS handshake starts. */
  async function errorOf(respond: (socket: Socket) => void): Promise<unknown> {
    const server = createServer((socket) => {
      socket.on('error', () => {});
      socket.on('data', (bytes: Buffer) => bytes.includes(CLIENT_HELLO) && respond(socket));
      offerTls(socket);
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, LOGIN.host), 'listening');
    const { port } = server.address() as AddressInfo;
    return open(port, new AbortController().signal).catch((error) => error);
  }

  it('retries when the server closes the connection', async () => {
    expect(await errorOf((socket) => socket.end())).toBeInstanceOf(RetriableError);
  });

  it('retries when the server resets the connection', async () => {
    expect(await errorOf((socket) => socket.resetAndDestroy())).toBeInstanceOf(RetriableError);
  });

  it('fails when the server rejects the handshake', async () => {
    const handshakeFailureAlert = Buffer.from('15030300020228', 'hex');
    const error = await errorOf((socket) => socket.write(handshakeFailureAlert));
    expect(error).toBeInstanceOf(ConnectError);
    expect(error).not.toBeInstanceOf(RetriableError);
    expect(String(error)).toContain('alert handshake failure');
  });
});
