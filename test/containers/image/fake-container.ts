/** Runs the translation of a container's settings on files and mounts that a test describes. */
import { parseProperties } from '../../../src/base/text/properties.ts';
import { UserError } from '../../../src/base/user-error.ts';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import type { ContainerFiles } from '../../../src/containers/image/container-files.ts';
import {
  type ContainerInput,
  containerOptions,
} from '../../../src/containers/image/container-options.ts';
import { propertiesFromEnvironment } from '../../../src/platform/config/environment.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';

export type Variables = Record<string, string>;

export type Machine = Partial<ContainerInput> & {
  readonly volumes?: readonly string[];
  readonly isReadOnly?: boolean;
  readonly forcedLogDir?: string;
  /** A directory or file that the container's user cannot read. */
  readonly unreadable?: string;
};

export function filesOf(
  texts: Variables,
  { volumes = [], isReadOnly, unreadable, forcedLogDir }: Machine = {},
): ContainerFiles {
  const own = volumes.map((path) => ({ path, isAnonymous: false }));
  return {
    mounts: [{ path: '/var/lib/kafka/data', isAnonymous: true }, ...own],
    forcedLogDir,
    isWritable: (directory) => isReadOnly !== true && directory !== unreadable,
    list: (directory) => {
      if (directory in texts || directory === unreadable) {
        const code = directory === unreadable ? 'EACCES' : 'ENOTDIR';
        throw new UserError(`cannot read ${directory}: ${code}`, { cause: { code } });
      }
      const below = Object.keys(texts).filter((path) => path.startsWith(`${directory}/`));
      return [...new Set(below.map((path) => path.slice(directory.length + 1).split('/')[0]!))];
    },
    readText: (path) => {
      if (path === unreadable) throw new UserError(`cannot read ${path}: EACCES`);
      const text = texts[path];
      if (text === undefined) throw new Error(`cannot read ${path}`);
      return text;
    },
  };
}

export function inputOf(environment: Variables, others: Machine = {}): ContainerInput {
  return {
    environment,
    settings: new Map(),
    hostName: '0a1b2c3d4e5f',
    run: () => '',
    warn: () => {},
    ...others,
  };
}

export function propertiesOf(
  environment: Variables,
  files: Variables = {},
  others: Machine = {},
): Map<string, string> {
  const sources = containerOptions(inputOf(environment, others), filesOf(files, others));
  const overrides = new Map([
    ...parseProperties(files[sources.configFile ?? ''] ?? ''),
    ...propertiesFromEnvironment(sources.environment ?? {}),
    ...(sources.overrides ?? []),
  ]);
  return nodeProperties({ overrides });
}

export function configOf(...args: Parameters<typeof propertiesOf>): KafkaConfig {
  return new KafkaConfig(propertiesOf(...args), 'host-name');
}

/** Returns the config together with the text of all warnings. */
export function translate(
  environment: Variables,
  files: Variables = {},
  others: Machine = {},
): { config: KafkaConfig; warnings: string } {
  const warnings: string[] = [];
  const config = configOf(environment, files, { ...others, warn: (it) => warnings.push(it) });
  return { config, warnings: warnings.join('\n') };
}
