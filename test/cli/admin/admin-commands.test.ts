/** Tests `odradek acls`, `quotas`, `users`, `tokens` and `features` against a broker that requires authentication. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/index.ts';
import { runCommand } from '../run-command.ts';

let broker: Broker;

beforeEach(async () => {
  broker = await startBroker({
    port: 0,
    users: { admin: 'admin-secret' },
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin',
      'delegation.token.secret.key': 'token-secret',
    },
  });
});
afterEach(() => broker.stop());

async function runAs(user: string, line: string, input: string = ''): Promise<string> {
  const words = [...line.split(' '), '-b', broker.bootstrapServers, '--user', user];
  const { stdout } = await runCommand(words, [Buffer.from(input)]);
  return stdout.toString();
}

function run(line: string, input?: string): Promise<string> {
  return runAs('admin:admin-secret', line, input);
}

async function runJson(line: string): Promise<unknown> {
  return JSON.parse(await run(`${line} --json`));
}

describe('administration', () => {
  it('sets, lists and deletes users, who can then authenticate', async () => {
    expect(await run('users list')).toBe('no users\n');
    expect(await run('users set alice:alice-secret')).toBe(
      'alice can authenticate with SCRAM-SHA-256, SCRAM-SHA-512\n',
    );
    const set = 'users set bob --mechanism SCRAM-SHA-512 --iterations 8192';
    expect(await run(set, 'bob: the "secret"\r\n')).toBe(
      'bob can authenticate with SCRAM-SHA-512\n',
    );
    expect(await run('users list')).toBe(
      'USER   MECHANISM      ITERATIONS\n' +
        'alice  SCRAM-SHA-256        4096\n' +
        'alice  SCRAM-SHA-512        4096\n' +
        'bob    SCRAM-SHA-512        8192\n',
    );
    expect(await runAs('bob:bob: the "secret"', 'topics list')).toBe('no topics\n');
    expect(await run('users delete bob')).toBe('deleted bob (SCRAM-SHA-512)\n');
    await expect(runAs('bob:bob: the "secret"', 'topics list')).rejects.toThrow(
      'as bob: Authentication failed',
    );
    await expect(run('users delete bob')).rejects.toThrow('user bob does not exist');
    await expect(run('users set bob')).rejects.toThrow('user name and password must not be empty');
    await expect(run('users set a:b --mechanism MD5')).rejects.toThrow(
      '"MD5": expected one of SCRAM',
    );
  });

  it('adds, lists and removes ACLs, which the broker enforces', async () => {
    const alice = 'alice:alice-secret';
    await run(`users set ${alice}`);
    await run('topics create orders');
    expect(await runAs(alice, 'topics list')).toBe('no topics\n');
    const role = '--allow-principal User:alice --consumer --topic orders --group billing';
    expect(await run(`acls add ${role}`)).toBe('added 3 ACLs\n');
    expect(await runAs(alice, 'topics list')).toContain('orders');
    expect(await runJson('acls list --topic orders --principal User:alice')).toContainEqual({
      resourceType: 'TOPIC',
      name: 'orders',
      patternType: 'LITERAL',
      principal: 'User:alice',
      host: '*',
      operation: 'READ',
      permission: 'ALLOW',
    });
    expect(await run('acls remove --force --topic orders')).toBe('removed 2 ACLs\n');
    expect(await run('acls list')).toMatch(/^RESOURCE .*\nGROUP +billing .*\n$/);
    await expect(run('acls add --topic orders')).rejects.toThrow('You must specify one of');
    await expect(run('acls add --consumer --topic orders')).rejects.toThrow('--group');
    await expect(runAs(alice, 'acls list')).rejects.toThrow('Request');
  });

  it('warns about the host of an ACL that has no effect', async () => {
    const notesOf = async (options: string): Promise<string> => {
      const line = `acls add --topic orders ${options} -b ${broker.bootstrapServers}`;
      return (await runCommand([...line.split(' '), '--user', 'admin:admin-secret'])).stderr;
    };
    expect(await notesOf('--deny-principal User:a --deny-host localhost')).toBe(
      'warning: --deny-host localhost matches no client: use an IP address or a subnet\n',
    );
    expect(await notesOf('--allow-principal User:a --deny-host 127.0.0.1')).toBe(
      'warning: --deny-host 127.0.0.1 has no effect without --deny-principal\n',
    );
    const hosts = ['*', '127.0.0.1', '::1', '127.0.0.0/8'].map((it) => `--allow-host ${it}`);
    expect(await notesOf(`--allow-principal User:b ${hosts.join(' ')}`)).toBe('');
  });

  it('does not remove all ACLs of a resource if the options select only some', async () => {
    await run('acls add --topic ledger --allow-principal User:a --deny-principal User:b');
    const remove = 'acls remove --topic ledger';
    for (const some of ['--deny-host ::1', '--allow-host ::1', '--operation Read', '--producer']) {
      await expect(run(`${remove} ${some}`)).rejects.toThrow(
        `${some.split(' ')[0]} needs --allow-principal or --deny-principal`,
      );
    }
    expect(await run(`${remove} --operation All`)).toBe('removed 2 ACLs\n');
  });

  it('a removal warns about a host of the other kind', async () => {
    const notesOf = async (options: string): Promise<string> => {
      const line = `acls remove --topic orders ${options} -b ${broker.bootstrapServers}`;
      return (await runCommand([...line.split(' '), '--user', 'admin:admin-secret'])).stderr;
    };
    expect(await notesOf('--allow-principal User:a --deny-host ::1')).toBe(
      'warning: --deny-host ::1 has no effect without --deny-principal: the removal selects the allow ACLs for host *\n',
    );
    expect(await notesOf('--deny-principal User:a --deny-host ::2 --allow-host ::1')).toContain(
      'selects the deny ACLs for host ::2',
    );
    expect(await notesOf('--deny-principal User:a --deny-host localhost')).toBe('');
  });

  it('alters and lists quotas', async () => {
    expect(await run('quotas list')).toBe('no quotas\n');
    await run('quotas alter user=alice client-id=app --set producer_byte_rate=1024');
    await run('quotas alter user --set consumer_byte_rate=2048 --set request_percentage=50');
    await run('quotas alter user --delete request_percentage');
    expect(await run('quotas list')).toBe(
      'ENTITY                    QUOTA               VALUE\n' +
        'user=alice client-id=app  producer_byte_rate   1024\n' +
        'user                      consumer_byte_rate   2048\n',
    );
    expect(await runJson('quotas list user')).toEqual([
      { entity: { user: null }, quotas: { consumer_byte_rate: 2048 } },
    ]);
    await expect(run('quotas alter topic=a --set x=1')).rejects.toThrow('expected user=NAME');
    await expect(run('quotas alter user=alice')).rejects.toThrow('nothing to change');
  });

  it('creates, describes, renews and expires delegation tokens', async () => {
    await run('users set alice:alice-secret');
    expect(await run('tokens describe')).toBe('no tokens\n');
    const create = 'tokens create --renewer-principal User:alice --max-life-time-period 3600000';
    const [created] = JSON.parse(await run(`${create} --json`));
    expect(created).toMatchObject({ owner: 'User:admin', renewers: ['User:alice'] });
    expect(Date.parse(created.maxAt) - Date.parse(created.issuedAt)).toBe(3_600_000);
    expect(await runJson('tokens describe --owner-principal User:admin')).toEqual([created]);
    const renew = `tokens renew --hmac ${created.hmac} --renew-time-period 60000`;
    expect(await runAs('alice:alice-secret', renew)).toMatch(/^the token expires at \d{4}-/);
    await run(`tokens expire --hmac ${created.hmac}`);
    expect(await run('tokens describe')).toBe('no tokens\n');
    await expect(run('tokens renew --hmac AAAA')).rejects.toThrow('DELEGATION_TOKEN_NOT_FOUND');
    await expect(run('tokens renew --hmac ä')).rejects.toThrow('expected base64');
  });

  it('describes features, and changes them as far as the cluster allows', async () => {
    expect(await run('features describe')).toContain('metadata.version');
    expect(await run('features upgrade --release-version 4.4 --dry-run')).toContain(
      'metadata.version can be set to 33 (4.4-IV2)\n',
    );
    const older = await runCommand([
      ...'features upgrade --release-version 4.3 --user admin:admin-secret -b'.split(' '),
      broker.bootstrapServers,
    ]);
    expect(String(older.stdout)).toContain('metadata.version is now at 33 (4.4-IV2)\n');
    expect(String(older.stdout)).toContain('share.version is now at 2\n');
    expect(String(older.stderr)).toContain('warning: share.version stays at 2.');
    expect(await run('features disable --feature share.version')).toBe(
      'share.version is now at 0\n',
    );
    expect(await run('features upgrade --feature share.version=1')).toBe(
      'share.version is now at 1\n',
    );
    await expect(run('features upgrade --feature share.version=9')).rejects.toThrow(
      'share.version',
    );
    await expect(run('features upgrade')).rejects.toThrow('specify --feature');
    const { stdout } = await runCommand([
      'features',
      'version-mapping',
      '--release-version',
      '4.0',
    ]);
    expect(stdout.toString()).toContain('metadata.version                  25 (4.0-IV3)');
  });
});
