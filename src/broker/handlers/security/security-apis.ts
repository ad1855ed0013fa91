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
import {
  createAclsError,
  deleteAclsError,
  handleCreateAcls,
  handleDeleteAcls,
  handleDescribeAcls,
} from './acls.ts';
import {
  alterUserScramCredentialsError,
  handleAlterUserScramCredentials,
} from './alter-user-scram-credentials.ts';
import {
  checkTokenChange,
  checkTokenCreation,
  handleCreateDelegationToken,
  handleDescribeDelegationToken,
  handleExpireDelegationToken,
  handleRenewDelegationToken,
  tokenChangeError,
  tokenCreationError,
} from './delegation-tokens.ts';
import {
  describeUserScramCredentialsError,
  handleDescribeUserScramCredentials,
} from './describe-user-scram-credentials.ts';
import { handleSaslAuthenticate, handleSaslHandshake } from './sasl.ts';
import type { SecurityPorts } from './security-ports.ts';

const { ALTER, DESCRIBE } = AclOperation;

export const securityApis: readonly ServedApi<SecurityPorts>[] = [
  serve(saslHandshakeApi, handleSaslHandshake, 'unrestricted'),
  serve(saslAuthenticateApi, handleSaslAuthenticate, 'unrestricted'),
  serve(
    alterUserScramCredentialsApi,
    handleAlterUserScramCredentials,
    onCluster(ALTER),
    alterUserScramCredentialsError,
  ),
  serve(
    describeUserScramCredentialsApi,
    handleDescribeUserScramCredentials,
    onCluster(DESCRIBE, { message: null }),
    describeUserScramCredentialsError,
  ),
  serve(describeAclsApi, handleDescribeAcls, onCluster(DESCRIBE)),
  serve(createAclsApi, handleCreateAcls, onCluster(ALTER), createAclsError),
  serve(deleteAclsApi, handleDeleteAcls, onCluster(ALTER), deleteAclsError),
  serveWithPrecheck(
    checkTokenCreation,
    createDelegationTokenApi,
    handleCreateDelegationToken,
    'byHandler',
    tokenCreationError,
  ),
  serveWithPrecheck(
    checkTokenChange,
    renewDelegationTokenApi,
    handleRenewDelegationToken,
    'byHandler',
    tokenChangeError,
  ),
  serveWithPrecheck(
    checkTokenChange,
    expireDelegationTokenApi,
    handleExpireDelegationToken,
    'byHandler',
    tokenChangeError,
  ),
  serve(describeDelegationTokenApi, handleDescribeDelegationToken, 'byHandler'),
];
