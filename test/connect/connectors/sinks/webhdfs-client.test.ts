import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { WebHdfsClient } from '../../../../src/connect/connectors/hdfs/webhdfs-client.ts';
import { RetriableError } from '../../../../src/connect/data/errors.ts';

/** Returns a client of a server that gives the same response to every request. */
async function clientOf(status: number, body: object): Promise<WebHdfsClient> {
  const server = createServer((_request, response) =>
    response.writeHead(status).end(JSON.stringify(body)),
  ).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return new WebHdfsClient(`http://127.0.0.1:${port}`, 'user', new AbortController().signal);
}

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
