/** Runs the containers of a stack in this process, and reaches their ports as a client on the host. */
import { TOOL_SYNTAX } from '../../../src/cli/rpk/tool-syntax.ts';
import { findImage } from '../../../src/containers/image/images.ts';
import type { Container } from '../../../src/containers/stack/container.ts';
import { Stack } from '../../../src/containers/stack/stack.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { authenticateClient } from '../../support/authenticate.ts';
import { TcpClient } from '../../support/tcp-client.ts';

export type Texts = Record<string, string>;

export class TestStack {
  private readonly stack: Stack = new Stack({
    tools: TOOL_SYNTAX,
    logLevel: 'silent',
    overrides: new Map(),
    strict: false,
    isComplete: true,
  });

  add(name: string, image: string, variables: Texts, files: Texts = {}): Container {
    const description = {
      ...{ name, label: name, hostName: name },
      image: findImage(image)!,
      variables: new Map(Object.entries(variables)),
      networks: new Map([['test', [name]]]),
      ports: new Map(),
    };
    const container = this.stack.add(description, { warn: () => {} });
    for (const [path, text] of Object.entries(files))
      container.files.write(path, Buffer.from(text));
    return container;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stack.close();
  }
}

/** Resolves when the container's server is ready. */
export async function serve(container: Container): Promise<Container> {
  await container.start();
  if (!(await container.untilServing())) throw new Error(`${container.name} has exited`);
  return container;
}

/** Returns the port of the host's 127.0.0.1 that leads to a container's port. */
export function portOf(container: Container, inner: number): number {
  return container.ports.endpoints.get(inner)!.port;
}

/**
 * Returns how far a client gets that tries to create a topic.
 *
 * @param login `MECHANISM NAME PASSWORD`. Without it, the client does not authenticate.
 */
export async function accessAt(
  port: number,
  login?: string,
): Promise<'refused' | 'denied' | 'allowed'> {
  const client = await TcpClient.open(port);
  try {
    if (login !== undefined) {
      const [mechanism = '', name = '', password = ''] = login.split(' ');
      const { errorCode } = await authenticateClient(client, mechanism, name, password);
      if (errorCode === ErrorCode.SASL_AUTHENTICATION_FAILED) return 'refused';
    }
    const topics = [{ name: 'probe', numPartitions: 1, replicationFactor: 1 }];
    const request = { topics, validateOnly: true, timeoutMs: 60_000 };
    const response = await client.request('CreateTopics', 7, request).catch(() => null);
    if (response === null) return 'refused';
    const { errorCode } = response.topics[0]!;
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return 'denied';
    if (errorCode === ErrorCode.NONE) return 'allowed';
    throw new Error(`CreateTopics failed with the error ${errorCode}`);
  } finally {
    await client.close();
  }
}
