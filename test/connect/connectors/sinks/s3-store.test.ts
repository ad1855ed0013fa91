import { expect, it, vi } from 'vitest';
import { S3Store } from '../../../../src/connect/connectors/s3/s3-store.ts';
import type { PendingFile } from '../../../../src/connect/connectors/storage/pending-file.ts';
import { RetriableError } from '../../../../src/connect/data/errors.ts';
import type { S3Client } from '../../../../src/s3/s3-client.ts';

it('repeats only the completion of a multipart upload whose response was lost', async () => {
  const client = {
    createUpload: async () => 'id',
    uploadPart: vi.fn(async (_key: string, _id: string, number: number) => `etag${number}`),
    completeUpload: vi.fn().mockRejectedValueOnce(new RetriableError('no response')),
  };
  const store = new S3Store(client as unknown as S3Client, () => 'key');
  const file = {} as PendingFile;
  await store.upload(file, Buffer.from('first'), false);
  await expect(store.upload(file, Buffer.from('last'), true)).rejects.toThrow(RetriableError);
  await store.upload(file, Buffer.from('last'), true);
  expect(client.uploadPart).toHaveBeenCalledTimes(2);
  expect(client.completeUpload).toHaveBeenLastCalledWith('key', 'id', ['etag1', 'etag2']);
});
