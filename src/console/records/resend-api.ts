/** Counts the records that a query selects, and sends them to another topic. */
import { Admin } from '../../client/admin/admin.ts';
import {
  findTargets,
  type ResendSource,
  resendRecords,
  surveyRecords,
} from '../../client/copy/resend.ts';
import type { Request } from '../../http/fastify.ts';
import { BadRequestError } from '../../http/query.ts';
import { LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { Cursor, Resend, ResendResult } from '../api-types.ts';
import { bodyOf } from '../request-fields.ts';
import type { UserClient } from '../user-client.ts';
import { DecodedRecord } from './decoded-record.ts';
import { cursorOf, parseCursor, parseRecordQuery, type Selection, select } from './record-query.ts';

/** A request cannot be cancelled and shows no progress, so it must stay short. */
const OFFSETS_MAX = 1_000_000;

export function resend(own: UserClient, { body }: Request): Promise<ResendResult> {
  const { to, until, count, ...fields } = bodyOf<Resend>(body);
  if (to === '' || typeof (to ?? '') !== 'string')
    throw new BadRequestError('to must be the name of a topic, or null');
  if (until !== undefined && typeof until !== 'string')
    throw new BadRequestError('until must be a string');
  const query = parseRecordQuery({ direction: 'newer', ...fields });
  if (!query.isForward)
    throw new BadRequestError('records are sent in their order: omit direction');
  return own.read(async (client) => {
    const source = await sourceOf(await select(own, client, query), until);
    const survey = await surveyRecords(client, source);
    if (count !== undefined && count !== survey.count) {
      throw new BadRequestError(
        `the selection has changed from ${count} to ${survey.count} records, so none was sent`,
      );
    }
    const { withoutOrigin, countByOrigin } = survey;
    return {
      count:
        to === undefined
          ? survey.count
          : await resendRecords(
              client,
              source,
              await findTargets(client, survey, to, 'name the target topic'),
            ),
      abortedCount: survey.abortedCount,
      originalTopics: withoutOrigin === null ? [...countByOrigin.keys()] : [],
      ...(withoutOrigin !== null && countByOrigin.size > 0 && { withoutOrigin }),
      until: cursorOf(new Map(source.ranges.map((it) => [it.partition, it.end]))),
    };
  });
}

async function sourceOf(selection: Selection, until: Cursor | undefined): Promise<ResendSource> {
  const { client, topic, begin, bounds, matches, schemas, decoders } = selection;
  const ends = until === undefined ? bounds.end : parseCursor(until);
  const ranges = Array.from(begin, ([partition, start]) => {
    const end = Math.min(ends.get(partition) ?? 0, bounds.end.get(partition)!);
    return { topic: topic.name!, partition, start: Math.min(start, end), end };
  });
  if (ranges.reduce((sum, it) => sum + it.end - it.start, 0) > OFFSETS_MAX)
    throw new BadRequestError(
      'the selection spans more than a million offsets: start later, or use odradek resend',
    );
  const stable = await new Admin(client).offsets.ofTopic(
    topic,
    [...begin.keys()],
    LATEST_TIMESTAMP,
    { isCommittedOnly: true },
  );
  const held = ranges.find((it) => Math.max(it.start, stable.get(it.partition)!) < it.end);
  if (held !== undefined)
    throw new BadRequestError(
      `an open transaction holds back records of partition ${held.partition}: try again when it has ended`,
    );
  return {
    topic,
    ranges,
    async select(records) {
      await schemas.load(records);
      return records.filter((it) => matches(new DecodedRecord(it, schemas, decoders)));
    },
  };
}
