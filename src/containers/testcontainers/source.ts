/** `odradek run --testcontainers`: serves Docker's API to the command, with a broker in place of each Kafka container. */

import { chmodSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import {
  createTemporaryDirectory,
  temporaryDirectoryError,
} from '../../platform/files/temporary-files.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { readNodeConfig } from '../../start/node-config.ts';
import { BrokerHost } from '../../testing/host/broker-host.ts';
import { confineUncaughtErrors } from '../../testing/host/error-scope.ts';
import type { BrokerSource } from '../../testing/run/broker-watch.ts';
import { ALIASES_VARIABLE, DECLARE_OWN_IMAGE, parseImageAliases } from '../image/image-aliases.ts';
import { serveDockerApi } from './api/server.ts';
import { type Daemon, findDaemon } from './daemon.ts';
import { Engine, type EngineSettings } from './engine.ts';

/** The path of a Unix socket has at most 104 bytes on macOS. */
const PARENT_BYTES_MAX = 70;

export type SourceOptions = Pick<
  EngineSettings,
  'tools' | 'logLevel' | 'overrides' | 'kafkaVersion' | 'strict' | 'shortWaits' | 'replacesAll'
> & {
  readonly showsLog: boolean;
  readonly printNote: (line: string) => void;
};

export async function testcontainersSource({
  showsLog,
  printNote,
  ...options
}: SourceOptions): Promise<BrokerSource> {
  if (process.platform === 'win32')
    throw new UserError('--testcontainers needs a Unix socket: on Windows, run it in WSL');
  const { kafkaVersion, overrides } = options;
  // An invalid option must fail now. Later it would count as a reason to run the container in Docker.
  readNodeConfig({ kafkaVersion, overrides });
  const daemon = await findDaemon(process.env);
  confineUncaughtErrors();
  const aliases = parseImageAliases(process.env[ALIASES_VARIABLE]);
  const host = new BrokerHost();
  const printed = new Set<string>();
  const note = (text: string): void => {
    if (!printed.has(text)) printNote(`odradek: ${text}`);
    printed.add(text);
  };
  return async (watch, { isFirst, isQuiet }) => {
    const onLog = (label: string, line: string): void => {
      if (showsLog && !isQuiet) printNote(`[${label}] ${line}`);
    };
    const engine = new Engine({
      ...options,
      daemon,
      aliases,
      note,
      testing: { host, watch },
      onLog,
    });
    const temporary = resolve(tmpdir());
    const parent = Buffer.byteLength(temporary) > PARENT_BYTES_MAX ? '/tmp' : temporary;
    // Only the user can enter this directory.
    const directory = createTemporaryDirectory('odradek-', parent);
    const path = join(directory, 'docker.sock');
    const close = await serveDockerApi(engine, path).catch((error: unknown) => {
      rmSync(directory, { recursive: true, force: true });
      throw temporaryDirectoryError(error);
    });
    chmodSync(path, 0o600);
    const stop = async (): Promise<void> => {
      close();
      rmSync(directory, { recursive: true, force: true });
      await engine.close();
      const images = [...engine.requestedImages];
      if (isFirst && !images.some((it) => engine.findKnown(it))) note(unusedNote(images));
    };
    return { env: libraryVariables(path, engine.daemon, process.env), stop };
  };
}

function unusedNote(images: readonly string[]): string {
  if (images.length > 0)
    return `the command requested no Kafka image that Odradek replaces, only ${images.join(', ')}. ${DECLARE_OWN_IMAGE}`;
  return (
    'the command requested no container. Its tests may be cached or skipped, DOCKER_HOST may not reach them, ' +
    'or tc.host in ~/.testcontainers.properties may name another daemon. ' +
    'To run cached tests again, use "./gradlew test --rerun --no-configuration-cache" or "go test -count=1"'
  );
}

/** Returns the variables that lead the Testcontainers libraries to the socket, and to ports on loopback. */
function libraryVariables(
  path: string,
  daemon: Daemon | null,
  inherited: NodeJS.ProcessEnv,
): Record<string, string> {
  const chosenHost = inherited['TESTCONTAINERS_HOST_OVERRIDE'] ?? '';
  const host = isLoopback(chosenHost) ? chosenHost : 'localhost';
  const socketKey = 'TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE';
  const cleared = ['DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH', 'DOCKER_CONTEXT'];
  return {
    ...Object.fromEntries(cleared.filter((name) => inherited[name]).map((name) => [name, ''])),
    DOCKER_HOST: `unix://${path}`,
    TESTCONTAINERS_HOST_OVERRIDE: host,
    TC_HOST: host,
    TESTCONTAINERS_CONNECTION_MODE: 'docker_host',
    // Ryuk and Java's startup checks are containers. Ryuk cleans up after the command, so it needs the real socket.
    ...(daemon === null
      ? { TESTCONTAINERS_RYUK_DISABLED: 'true', TESTCONTAINERS_CHECKS_DISABLE: 'true' }
      : { [socketKey]: inherited[socketKey] || daemon.mountableSocket }),
  };
}
