/** The response to a request that could not be forwarded to the controller (`getErrorResponse` of Kafka's requests). */
import { ZERO_UUID } from '../../base/uuid.ts';
import { ApiKey } from '../../protocol/api-keys.ts';
import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from '../../protocol/generated/alter-configs.ts';
import type { CreateDelegationTokenResponse } from '../../protocol/generated/create-delegation-token.ts';
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../protocol/generated/create-partitions.ts';
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../protocol/generated/create-topics.ts';
import type {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../protocol/generated/delete-topics.ts';
import type { RenewDelegationTokenResponse } from '../../protocol/generated/renew-delegation-token.ts';
import { EMPTY_BYTES } from '../../protocol/wire-reader.ts';
import type { ApiError } from '../core/controller/api-error.ts';
import { deniedResponse } from '../security/authorization/denied-response.ts';

const NO_TOPIC = {
  topicId: ZERO_UUID,
  topicConfigErrorCode: 0,
  numPartitions: -1,
  replicationFactor: -1,
};
const NO_TOKEN = {
  principalType: 'User',
  principalName: 'ANONYMOUS',
  tokenRequesterPrincipalType: 'User',
  tokenRequesterPrincipalName: 'ANONYMOUS',
  issueTimestampMs: -1,
  expiryTimestampMs: -1,
  maxTimestampMs: -1,
  tokenId: '',
  hmac: EMPTY_BYTES,
};

export function forwardingErrorResponse(apiKey: number, request: object, error: ApiError): object {
  const throttleTimeMs = 0;
  const { errorCode } = error;
  switch (apiKey) {
    case ApiKey.CreateTopics: {
      const topics = (request as CreateTopicsRequest).topics.map(({ name }) => ({
        name,
        configs: [],
        ...NO_TOPIC,
        ...error,
      }));
      return { throttleTimeMs, topics } satisfies CreateTopicsResponse;
    }
    case ApiKey.DeleteTopics: {
      const { topics, topicNames } = request as DeleteTopicsRequest;
      const all = [...topics, ...topicNames.map((name) => ({ name, topicId: ZERO_UUID }))];
      return {
        throttleTimeMs,
        responses: all.map((topic) => ({ ...topic, ...error })),
      } satisfies DeleteTopicsResponse;
    }
    case ApiKey.CreatePartitions: {
      const results = (request as CreatePartitionsRequest).topics.map(({ name }) => ({
        name,
        ...error,
      }));
      return { throttleTimeMs, results } satisfies CreatePartitionsResponse;
    }
    case ApiKey.AlterConfigs:
    case ApiKey.IncrementalAlterConfigs: {
      const { resources } = request as AlterConfigsRequest;
      const responses = resources.map(({ resourceType, resourceName }) => ({
        resourceType,
        resourceName,
        ...error,
      }));
      return { throttleTimeMs, responses } satisfies AlterConfigsResponse;
    }
    case ApiKey.CreateDelegationToken:
      return { throttleTimeMs, errorCode, ...NO_TOKEN } satisfies CreateDelegationTokenResponse;
    case ApiKey.RenewDelegationToken:
    case ApiKey.ExpireDelegationToken:
      return {
        throttleTimeMs,
        errorCode,
        expiryTimestampMs: -1,
      } satisfies RenewDelegationTokenResponse;
    default:
      return deniedResponse(apiKey, request, error);
  }
}
