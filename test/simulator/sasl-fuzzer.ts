/**
 * Clients that connect to a SASL listener and send random frames in random order: valid and invalid authentication
 * attempts, requests before, between and after them, and garbage. A request may be served only after the correct
 * password.
 */
import { Prng } from '../../src/base/prng.ts';
import { encodeRequest } from './messages.ts';
import { SimBroker } from './sim-broker.ts';
import { SimConnection } from './sim-net.ts';

const LISTENER = 'SASL';
const PASSWORD = 'the-right-one';
const PLAIN = 'PLAIN';
const MECHANISMS = [PLAIN, PLAIN, 'SCRAM-SHA-256', 'OAUTHBEARER', 'GSSAPI', ''];
const LOGIN_APIS: ReadonlySet<string> = new Set([
  'ApiVersions',
  'SaslHandshake',
  'SaslAuthenticate',
]);
const FRAMES_MAX = 8;

const TOPIC = { name: 't', numPartitions: 1, replicationFactor: 1 };
const REQUESTS: readonly (readonly [apiName: string, frame: Buffer])[] = (
  [
    ['Metadata', 12, { topics: null }],
    ['CreateTopics', 7, { topics: [TOPIC], timeoutMs: 1000, validateOnly: true }],
    ['DescribeCluster', 1, {}],
    ['ListGroups', 4, {}],
    ['InitProducerId', 4, { transactionalId: null, producerId: -1, producerEpoch: -1 }],
    ['CreateDelegationToken', 3, { renewers: [], maxLifetimeMs: -1 }],
    ['AlterUserScramCredentials', 0, { deletions: [], upsertions: [] }],
    ['SaslAuthenticate', 2, { authBytes: Buffer.alloc(0) }],
  ] as const
).map(([apiName, version, request]) => [apiName, encodeRequest(apiName, version, request, 1)]);
const WRONG_TOKENS: readonly string[] = [
  '',
  '\x01',
  `\0alice\0${PASSWORD}!`,
  `\0\0${PASSWORD}`,
  `bob\0alice\0${PASSWORD}`,
  'n,,n=alice,r=abc',
  'n,,n=alice,r=abc,tokenauth=true',
  'c=biws,r=abc,p=AAAA',
  'n,,\x01auth=Bearer a.b.c\x01\x01',
];

/** A connection that discards its responses, which may be anything. */
class Stranger extends SimConnection {
  protected override receive(): void {}
}

type Outcome = {
  readonly hasLoggedIn: boolean;
  readonly servedCount: number;
};

export class SaslFuzzer {
  private readonly sim: SimBroker;
  private readonly prng: Prng;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    const module = 'org.apache.kafka.common.security.plain.PlainLoginModule';
    const bearer = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';
    this.sim = new SimBroker({
      seed,
      properties: {
        listeners: 'PLAINTEXT://any:9092,SASL://any:9094',
        'advertised.listeners': 'PLAINTEXT://any:9092,SASL://any:9094',
        'listener.security.protocol.map':
          'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
        'listener.name.sasl.plain.sasl.jaas.config': `${module} required user_alice="${PASSWORD}";`,
        'listener.name.sasl.oauthbearer.sasl.jaas.config': `${bearer} required;`,
        'connection.failed.authentication.delay.ms': '0',
        'delegation.token.secret.key': 'secret',
      },
    });
  }

  /**
   * Runs one client from its first frame to its disconnect. Throws if more requests were served than followed the
   * correct password.
   */
  runOne(): Outcome {
    const { sim, prng } = this;
    const connection = sim.net.open(LISTENER, (id) => new Stranger(sim.net, id));
    const before = this.servedCount();
    let hasAskedForPlain = false;
    let hasLoggedIn = false;
    let allowedCount = 0;
    const sent: string[] = [];
    for (let left = 1 + prng.below(FRAMES_MAX); left > 0; left--) {
      // Purely random frames would almost never authenticate.
      const isNext = sent.at(-1) === `handshake ${PLAIN}` && prng.chance(0.5);
      const kind = isNext ? this.sendPassword(connection) : this.sendOne(connection);
      sent.push(kind);
      if (kind === `handshake ${PLAIN}`) hasAskedForPlain = true;
      else if (kind === 'password') hasLoggedIn ||= hasAskedForPlain;
      else if (kind === 'request' && hasLoggedIn) allowedCount++;
      if (prng.chance(0.7)) sim.tick();
    }
    for (let count = 0; count < 3; count++) sim.tick();
    connection.cut();
    sim.tick();
    const servedCount = this.servedCount() - before;
    if (servedCount > allowedCount) {
      throw new Error(
        `${servedCount} requests served, ${allowedCount} allowed: ${sent.join(', ')}`,
      );
    }
    return { hasLoggedIn, servedCount };
  }

  private sendOne(connection: Stranger): string {
    const { prng } = this;
    switch (prng.below(6)) {
      case 0:
      case 1: {
        const mechanism = MECHANISMS[prng.below(MECHANISMS.length)]!;
        const version = prng.below(2);
        connection.sendFrame(encodeRequest('SaslHandshake', version, { mechanism }, 1));
        return `handshake ${mechanism}`;
      }
      case 2:
        return this.sendPassword(connection);
      case 3:
        this.sendToken(connection, WRONG_TOKENS[prng.below(WRONG_TOKENS.length)]!);
        return 'token';
      case 4: {
        const [apiName, frame] = REQUESTS[prng.below(REQUESTS.length)]!;
        connection.sendFrame(frame);
        return LOGIN_APIS.has(apiName) ? apiName : 'request';
      }
      default:
        return this.sendOther(connection);
    }
  }

  private sendPassword(connection: Stranger): string {
    this.sendToken(connection, `\0alice\0${PASSWORD}`);
    return 'password';
  }

  /** Sends a token in a SaslAuthenticate request, or raw, as clients of SaslHandshake v0 do. */
  private sendToken(connection: Stranger, token: string): void {
    const authBytes = Buffer.from(token);
    connection.sendFrame(
      this.prng.chance(0.7) ? encodeRequest('SaslAuthenticate', 2, { authBytes }, 3) : authBytes,
    );
  }

  private sendOther(connection: Stranger): string {
    const { prng } = this;
    if (prng.chance(0.5)) {
      connection.sendFrame(encodeRequest('ApiVersions', prng.below(3), {}, 4));
      return 'versions';
    }
    const frame = Buffer.from(REQUESTS[prng.below(REQUESTS.length)]![1]);
    for (let count = 1 + prng.below(4); count > 0; count--) {
      frame[prng.below(frame.length)] = prng.below(256);
    }
    connection.sendFrame(frame.subarray(0, prng.below(frame.length + 1)));
    // The corrupted frame may still be a valid request.
    return 'request';
  }

  private servedCount(): number {
    let served = 0;
    for (const { api, count } of this.sim.broker.counters.requestsByApi()) {
      if (!LOGIN_APIS.has(api)) served += count;
    }
    return served;
  }
}
