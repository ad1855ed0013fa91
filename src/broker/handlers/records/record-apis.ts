/**
 * Maps each API that reads or writes partition logs to its handler and authorization rule. A Produce request may wait
 * for transaction verification or for schemas; `recordFollowUps` lists the functions that resume it.
 */

import { deleteRecordsApi } from '../../../protocol/generated/delete-records.ts';
import { describeProducersApi } from '../../../protocol/generated/describe-producers.ts';
import { fetchApi } from '../../../protocol/generated/fetch.ts';
import { listOffsetsApi } from '../../../protocol/generated/list-offsets.ts';
import { offsetForLeaderEpochApi } from '../../../protocol/generated/offset-for-leader-epoch.ts';
import { produceApi } from '../../../protocol/generated/produce.ts';
import type { FollowUps } from '../../node/internal-tickets.ts';
import { onlyOn, type ServedApi, serve } from '../served-api.ts';
import { handleDeleteRecords } from './delete-records.ts';
import { handleDescribeProducers } from './describe-producers.ts';
import { handleFetch } from './fetch.ts';
import { handleLegacyListOffsets } from './legacy/legacy-list-offsets.ts';
import { handleListOffsets, onSearchedOffsets } from './list-offsets.ts';
import { handleOffsetForLeaderEpoch } from './offset-for-leader-epoch.ts';
import { handleProduce, produceChecked, produceVerified, produceWithSchemas } from './produce.ts';
import type { RecordFollowUp, RecordPorts } from './record-ports.ts';

export const recordApis: readonly ServedApi<RecordPorts>[] = [
  serve(produceApi, handleProduce, 'byHandler'),
  onlyOn('broker', serve(fetchApi, handleFetch, 'byHandler')),
  serve(
    listOffsetsApi,
    (broker: RecordPorts, context, request) => {
      const handle = context.apiVersion === 0 ? handleLegacyListOffsets : handleListOffsets;
      handle(broker, context, request);
    },
    'byHandler',
  ),
  serve(deleteRecordsApi, handleDeleteRecords, 'byHandler'),
  serve(offsetForLeaderEpochApi, handleOffsetForLeaderEpoch, 'byHandler'),
  serve(describeProducersApi, handleDescribeProducers, 'byHandler'),
];

export const recordFollowUps: FollowUps<RecordPorts, RecordFollowUp> = {
  produce: produceVerified,
  transactionChecked: produceChecked,
  schemas: produceWithSchemas,
  searchedOffsets: onSearchedOffsets,
};
