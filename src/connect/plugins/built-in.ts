/** The modules of `src/connectors`. Each is loaded when one of its classes is first used. */
import type { Plugin } from '../../core/connect-data/plugin.ts';

export type PluginModule = {
  /** The `className` of every plug-in in the module. */
  readonly classNames: readonly string[];
  load(): Promise<{ readonly default: readonly Plugin[] }>;
};

export const BUILT_IN_MODULES: readonly PluginModule[] = [
  {
    classNames: [
      'org.apache.kafka.connect.file.FileStreamSinkConnector',
      'org.apache.kafka.connect.file.FileStreamSourceConnector',
    ],
    load: () => import('../../connectors/file/index.ts'),
  },
];
