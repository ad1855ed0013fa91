/** Every API that a node serves: ApiVersions, Envelope, and the APIs of each group of handlers. */
import { AclOperation } from '../../protocol/acl.ts';
import { apiVersionsApi } from '../../protocol/generated/api-versions.ts';
import { envelopeApi } from '../../protocol/generated/envelope.ts';
import { clusterApis } from '../handlers/cluster/cluster-apis.ts';
import { controllerApis } from '../handlers/controller/controller-apis.ts';
import { groupApis } from '../handlers/groups/group-apis.ts';
import { recordApis } from '../handlers/records/record-apis.ts';
import { securityApis } from '../handlers/security/security-apis.ts';
import { serve } from '../handlers/served-api.ts';
import { shareRecordApis } from '../handlers/share-records/share-record-apis.ts';
import { shareStateApis } from '../handlers/share-state/share-state-apis.ts';
import { telemetryApis } from '../handlers/telemetry/telemetry-apis.ts';
import { transactionApis } from '../handlers/transactions/transaction-apis.ts';
import { onCluster } from '../security/authorization/request-rules.ts';
import { ApiTable } from './api-table.ts';
import { handleApiVersions } from './api-versions.ts';
import { handleEnvelope } from './envelope.ts';
import type { RequestPorts } from './request-ports.ts';

export const servedApis: ApiTable<RequestPorts> = new ApiTable([
  serve(apiVersionsApi, handleApiVersions, 'unrestricted'),
  serve(envelopeApi, handleEnvelope, onCluster(AclOperation.CLUSTER_ACTION)),
  ...clusterApis,
  ...controllerApis,
  ...groupApis,
  ...recordApis,
  ...securityApis,
  ...shareRecordApis,
  ...shareStateApis,
  ...telemetryApis,
  ...transactionApis,
]);
