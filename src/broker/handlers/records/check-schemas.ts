/** Validates produced records for topics that accept only registered schemas (`odradek.value.schema.validation`). */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ProduceRequest,
  ProduceRequestTopicProduceData,
} from '../../../protocol/generated/produce.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { summarizeRecordErrors } from '../../../protocol/records/record-errors.ts';
import { checkRequestBatch } from '../../../protocol/records/request-batch.ts';
import { fail, ValidationResult } from '../../../protocol/records/validation-result.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { Partition } from '../../replication/partition.ts';
import { findSchemaErrors } from '../../schemas/schema-errors.ts';
import { deferProduce } from './defer-produce.ts';
import type { RecordPorts } from './record-ports.ts';
import { resolveProducePartition, resolveProduceTopicName } from './resolve-produce-topic.ts';

const precheck: ValidationResult = new ValidationResult();

/**
 * Delays a Produce request if a record names a schema that this broker may not have read from `_schemas` yet, and
 * returns whether it did. After `_schemas` has been read, `produceWithSchemas` resumes the request, and records whose
 * schemas are still unknown are rejected.
 */
export function deferUntilSchemasLoaded(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
): boolean {
  const { schemas, tickets } = broker;
  const { apiVersion } = context;
  const checked = request.topicData.filter((topic) => {
    const name = resolveProduceTopicName(broker, apiVersion, topic);
    return name !== undefined && schemas.rulesOf(name) !== undefined;
  });
  if (checked.length === 0 || schemas.catchUp()) return false;
  if (!checked.some((topic) => hasUnknown(broker, apiVersion, topic))) {
    schemas.refresh();
    return false;
  }
  deferProduce(broker, context, request);
  schemas.wait(tickets.open(context.ticket, { kind: 'schemas', context, request }));
  return true;
}

function hasUnknown(
  broker: RecordPorts,
  apiVersion: number,
  topic: ProduceRequestTopicProduceData,
): boolean {
  return topic.partitionData.some(({ index, records }) => {
    const partition = resolveProducePartition(broker, apiVersion, topic, index);
    if (partition === undefined || records === null) return false;
    // Skip a malformed batch here. The append rejects it later, so there is no need to wait for its schemas.
    const end = records.length;
    if (checkRequestBatch(records, 0, end, apiVersion, precheck) !== ErrorCode.NONE) return false;
    try {
      return checkSchemas(broker, partition, records, precheck) !== ErrorCode.NONE;
    } catch (error) {
      if (error instanceof ProtocolError) return false;
      throw error;
    }
  });
}

/**
 * Validates the schemas of a well-formed batch. Returns NONE, or INVALID_RECORD with the rejected records in `result`.
 * @throws ProtocolError
 */
export function checkSchemas(
  { schemas }: RecordPorts,
  { topic, validationOptions }: Partition,
  records: Buffer,
  result: ValidationResult,
): ErrorCode {
  const rules = schemas.rulesOf(topic);
  if (rules === undefined) return ErrorCode.NONE;
  const { decompressedBytesMax } = validationOptions;
  result.recordErrors = findSchemaErrors(schemas.registry, rules, records, decompressedBytesMax);
  if (result.recordErrors.length === 0) return ErrorCode.NONE;
  result.errorMessage = summarizeRecordErrors(result);
  return fail(ErrorCode.INVALID_RECORD, result.errorMessage, result);
}
