/** Authenticates and authorizes the `/testing` routes that expose or replace a broker's data. */
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import { BrokerPasswordVerifier } from '../../client/broker-password-verifier.ts';
import {
  type CallerAccess,
  isCallerAuthorized,
  type Login,
} from '../../client/caller-authorization.ts';
import type { ConsoleRoutes } from '../../console/console-routes.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import { ForbiddenError, UnauthorizedError } from '../../http/query.ts';
import { AclOperation } from '../../protocol/acl.ts';
import { hasAuthorizer } from '../../services/client-listener.ts';

export class DataAccess {
  private readonly config: KafkaConfig;
  private readonly findAccess: () => Promise<CallerAccess>;
  private readonly console: ConsoleRoutes | undefined;
  private passwords: BrokerPasswordVerifier | null;

  constructor(
    config: KafkaConfig,
    findAccess: () => Promise<CallerAccess>,
    console: ConsoleRoutes | undefined,
  ) {
    this.config = config;
    this.findAccess = findAccess;
    this.console = console;
    this.passwords = null;
  }

  /**
   * Returns the caller's credentials, from Basic authentication or a console session; null if clients are anonymous.
   * @throws UnauthorizedError
   */
  async authenticate({ headers }: FastifyRequest, reply: FastifyReply): Promise<Login | null> {
    const { client, authenticates } = await this.findAccess();
    if (!authenticates) return null;
    const login = parseCredentials(headers.authorization) ?? this.console?.findLogin(headers);
    this.passwords ??= new BrokerPasswordVerifier(client);
    if (login && (await this.passwords.check(login.name, login.password))) return login;
    // The console's page has a login form, so the browser must not show its own dialog.
    if (this.console?.isFromPage(headers) !== true) {
      reply.header('www-authenticate', 'Basic realm="Kafka", charset="UTF-8"');
    }
    throw new UnauthorizedError(
      "this route requires the name and password of one of the broker's users",
    );
  }

  /**
   * Throws unless the caller may use snapshots. With an authorizer, that requires the ClusterAction ACL: a snapshot
   * holds every record and credential, and ClusterAction is the ACL that lets a follower replicate the same data.
   */
  async authorizeSnapshots(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const login = await this.authenticate(request, reply);
    if (!hasAuthorizer(this.config)) return;
    const access = await this.findAccess();
    if (await isCallerAuthorized(access, login, AclOperation.CLUSTER_ACTION, null)) return;
    throw new ForbiddenError(
      'snapshots require the Describe and ClusterAction ACLs on the cluster',
    );
  }
}
