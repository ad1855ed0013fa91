/** The security APIs, with their authorization rules. */

import { AclOperation } from '../../../protocol/acl.ts';
import { alterUserScramCredentialsApi } from '../../../protocol/generated/alter-user-scram-credentials.ts';
import { createAclsApi } from '../../../protocol/generated/create-acls.ts';
import { createDelegationTokenApi } from '../../../protocol/generated/create-delegation-token.ts';
import { deleteAclsApi } from '../../../protocol/generated/delete-acls.ts';
import { describeAclsApi } from '../../../protocol/generated/describe-acls.ts';
import { describeDelegationTokenApi } from '../../../protocol/generated/describe-delegation-token.ts';
import { describeUserScramCredentialsApi } from '../../../protocol/generated/describe-user-scram-credentials.ts';
import { expireDelegationTokenApi } from '../../../protocol/generated/expire-delegation-token.ts';
import { renewDelegationTokenApi } from '../../../protocol/generated/renew-delegation-token.ts';
import { saslAuthenticateApi } from '../../../protocol/generated/sasl-authenticate.ts';
import { saslHandshakeApi } from '../../../protocol/generated/sasl-handshake.ts';
import { onCluster } from '../../security/authorization/request-rules.ts';
import { type ServedApi, serve, serveWithPrecheck } from '../served-api.ts';
import { handleCreateAcls, handleDeleteAcls, handleDescribeAcls } from './acls.ts';
import { handleAlterUserScramCredentials } from './alter-user-scram-credentials.ts';
import {
  checkTokenChange,
  checkTokenCreation,
  handleCreateDelegationToken,
  handleDescribeDelegationToken,
  handleExpireDelegationToken,
  handleRenewDelegationToken,
} from './delegation-tokens.ts';
import { handleDescribeUserScramCredentials } from './describe-user-scram-credentials.ts';
import { handleSaslAuthenticate, handleSaslHandshake } from './sasl.ts';
import type { SecurityPorts } from './security-ports.ts';

const { ALTER, DESCRIBE } = AclOperation;

export const securityApis: readonly ServedApi<SecurityPorts>[] = [
  serve(saslHandshakeApi, handleSaslHandshake, 'unrestricted'),
  serve(saslAuthenticateApi, handleSaslAuthenticate, 'unrestricted'),
  serve(alterUserScramCredentialsApi, handleAlterUserScramCredentials, onCluster(ALTER)),
  serve(describeUserScramCredentialsApi, handleDescribeUserScramCredentials, onCluster(DESCRIBE)),
  serve(describeAclsApi, handleDescribeAcls, onCluster(DESCRIBE)),
  serve(createAclsApi, handleCreateAcls, onCluster(ALTER)),
  serve(deleteAclsApi, handleDeleteAcls, onCluster(ALTER)),
  serveWithPrecheck(
    checkTokenCreation,
    createDelegationTokenApi,
    handleCreateDelegationToken,
    'byHandler',
  ),
  serveWithPrecheck(
    checkTokenChange,
    renewDelegationTokenApi,
    handleRenewDelegationToken,
    'byHandler',
  ),
  serveWithPrecheck(
    checkTokenChange,
    expireDelegationTokenApi,
    handleExpireDelegationToken,
    'byHandler',
  ),
  serve(describeDelegationTokenApi, handleDescribeDelegationToken, 'byHandler'),
];
