import { expect, it } from 'vitest';
import {
  NotFoundError,
  WebHdfsClient,
} from '../../../../src/connect/connectors/hdfs/webhdfs-client.ts';
import { RetriableError } from '../../../../src/connect/data/errors.ts';
import { mockServer } from './sink-harness.ts';

type Answer = [status: number, body: object];

/** Returns a client of a server that gives the same response to every request, except to the operations in `others`. */
async function clientOf(
  status: number,
  body: object,
  others: Record<string, Answer> = {},
): Promise<WebHdfsClient> {
  const url = await mockServer((request, response) => {
    const answer = others[/op=(\w+)/.exec(request.url!)![1]!] ?? [status, body];
    response.writeHead(answer[0]).end(JSON.stringify(answer[1]));
  });
  return new WebHdfsClient(url, { user: 'user' }, new AbortController().signal);
}

const OPERATIONS: Record<string, (client: WebHdfsClient) => Promise<unknown>> = {
  RENAME: (client) => client.rename('/a', '/b'),
  MKDIRS: (client) => client.makeDirectories('/a'),
  DELETE: (client) => client.remove('/a'),
  CONCAT: (client) => client.concat('/a', ['/b']),
};

it.each(Object.keys(OPERATIONS))(
  'WebHDFS %s fails if the server returns 200 with false',
  async (op) => {
    const exists: Answer = [200, { FileStatus: { type: 'FILE' } }];
    await OPERATIONS[op]!(await clientOf(200, { boolean: true }));
    const refusing = await clientOf(200, { boolean: false }, { GETFILESTATUS: exists });
    await expect(OPERATIONS[op]!(refusing)).rejects.toThrow(`${op} /a`);
  },
);

it('false for a missing path is a harmless DELETE, and a RENAME that was not found', async () => {
  const missing: Answer = [404, { RemoteException: { exception: 'FileNotFoundException' } }];
  const client = await clientOf(200, { boolean: false }, { GETFILESTATUS: missing });
  await client.remove('/a');
  await expect(client.rename('/a', '/b')).rejects.toThrow(NotFoundError);
});

it('no WebHDFS operation succeeds on a server that answers 200 to everything', async () => {
  const client = await clientOf(200, { status: 'ok' });
  for (const operation of Object.values(OPERATIONS))
    await expect(operation(client)).rejects.toThrow();
  await expect(client.write('/a', Buffer.from('x'))).rejects.toThrow('expected a redirect');
  await expect(client.exists('/a')).rejects.toThrow('expected the status');
  await expect(client.list('/a').next()).rejects.toThrow('expected a listing');
});

it('fails a listing that does not advance', async () => {
  const FileStatus = [{ pathSuffix: 'a+0', type: 'FILE' }];
  const DirectoryListing = {
    partialListing: { FileStatuses: { FileStatus } },
    remainingEntries: 1,
  };
  const listing = (await clientOf(200, { DirectoryListing })).list('/topics');
  expect((await listing.next()).value).toEqual(FileStatus[0]);
  await expect(listing.next()).rejects.toThrow('the same page of /topics twice');
});

it.each([
  ['EOFException', true],
  ['BlockMissingException', true],
  ['AccessControlException', false],
])('the WebHDFS error %s is retriable: %s', async (exception, isRetriable) => {
  const client = await clientOf(403, { RemoteException: { exception } });
  const error = await client.read('/file').catch((it) => it);
  expect([error.message, error instanceof RetriableError]).toEqual([
    expect.stringContaining(exception),
    isRetriable,
  ]);
});
