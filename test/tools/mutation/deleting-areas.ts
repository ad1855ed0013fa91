/**
 * The code that decides to delete, overwrite or move a user's files or records, outside the simulated log.
 * deleting-areas.test.ts fails if a call that removes or renames a file is in none of these areas.
 */
import type { Area } from './areas.ts';

/** Matches the paths that begin with one of the patterns. */
function anyOf(...patterns: string[]): RegExp {
  return new RegExp(`^(${patterns.join('|')})`);
}

/** foreign-files.test.ts runs each command that deletes files, so it judges most areas. */
function testsOf(...patterns: string[]): RegExp {
  return anyOf(...['cli/project/foreign-files', ...patterns].map((it) => `test/${it}`));
}

export const DELETING_AREAS: readonly Area[] = [
  {
    name: 'deleting-fresh',
    folder: '.',
    sources: anyOf(
      'start/(delete-data|default-data-dir)',
      'cli/start/fresh-data',
      'containers/(compose/data-directory|stack/brokers/data-dir-names)',
      'broker/runtime/disk/own-files',
    ),
    functions: {
      'cli/start-command.ts': 'prepareUserStart',
      'cli/detached/restart.ts': 'restartDetached restartOne',
      'cli/compose/start-compose.ts': 'composeDataDirs unnamedLinkOf dataDirOf',
      'start/cluster-directories.ts': 'storedNodeIds',
      'broker/log/foreign-entries.ts': 'isDesktopFile isForeignFolder',
      'broker/log/file-names.ts': 'isPartitionFile isPendingFile isEvidenceOfLog',
    },
    tests: testsOf(
      'start/(fresh-|default-data-dir)',
      'cli/project/project',
      'containers/compose/data-directory',
      'broker/(damage/links-and|storage/foreign-entries)',
    ),
  },
  {
    name: 'deleting-compose',
    folder: '.',
    sources: anyOf(
      'containers/image/runtime/record-directory',
      'containers/docker/(record-generations|recreation|container-labels|data-guard)',
      'containers/docker/(kafka-data|hidden-data|earlier-data|deleting-script)',
      'containers/compose/script-commands',
      'cli/compose/(plan-containers|plan-services|run-steps|run-in-project)',
    ),
    functions: {
      'containers/docker/compose-arguments.ts':
        'dropsAnonymousVolumes isRecreatedWith scalesOf deletesVolumes hasFlag',
      'containers/docker/override-file.ts':
        'overrideFileText survivesVolumes kafkaVolumes replacedFields mountsFor',
      'containers/docker/docker-cli.ts':
        'listContainers findOwnContainer listMounts removeContainer hashServices',
    },
    tests: /^test\/containers\/(docker\/|image\/record-directory)/,
  },
  {
    name: 'deleting-links',
    folder: '.',
    sources: anyOf(
      'broker/runtime/disk/(linked-files|broken-links|pending-changes)',
      'platform/files/(symbolic-links|replace-file|path-containment)',
    ),
    functions: {
      'broker/runtime/disk/file-disk.ts':
        'truncate rename remove requestRemove removeDirectory writeFileAtomic',
      'broker/runtime/disk/deferring-disk.ts':
        'rename writeFileAtomic removeOrDefer mustWait tryApply',
      'platform/files/lock-file.ts': 'writeNewLock removeLock',
      'platform/files/directory-lock.ts': 'release checkNotInUse',
    },
    tests: testsOf(
      'broker/runtime/disk/(linked-|broken-links|file-disk|deferring-disk)',
      'broker/(damage/links-and|storage/open-files)',
      'platform/files/',
      'start/fresh-',
    ),
  },
  {
    name: 'deleting-repair',
    folder: '.',
    sources: anyOf(
      'cli/storage/(verify\\.|node-directories)',
      'broker/(runtime/offline/repair-directory|log/repair/drop-damage)',
      'broker/storage/(metadata-repair|removed-metadata)',
    ),
    functions: {
      'start/cluster-directories.ts': 'makeClusterDirectories',
      'broker/open-node.ts': 'acceptRemovals',
      'broker/storage/storage-format.ts': 'formatLogDirs checkMetaProperties',
    },
    tests: testsOf(
      'cli/(storage/(verify|format)|start/cluster-directory)',
      'broker/damage/(offline-repair|metadata|ordinary-actions)',
      'broker/storage/(metadata-check|foreign-folders|storage-format)',
    ),
  },
  {
    name: 'deleting-snapshots',
    folder: '.',
    sources: anyOf(
      'testing/(snapshots/snapshot-writer|api/download-snapshot|vitest/test-recording)',
      'broker/storage/saved-snapshot',
    ),
    functions: {
      'testing/hosted/hosted-snapshots.ts': 'startFrom',
      'broker/recorder/recording-file.ts': 'constructor',
      'broker/recorder/recorder.ts': 'keepAsBefore',
    },
    tests: testsOf(
      'testing/(snapshot|test-recording|hosted/hosted-snapshots)',
      'cli/start/snapshot',
      'broker/recorder/(recording-file|size-limit|empty-recording)',
    ),
  },
  {
    name: 'deleting-temporary',
    folder: '.',
    sources: anyOf(
      'platform/files/temporary-files',
      'start/(project/(private-directory|broker-entries)|security/broker-tls|detached/stop-broker)',
      'cli/temporary-directory',
      'containers/docker/work-directory',
    ),
    functions: {
      'start/detached/control-server.ts': 'detachedAnnouncer serveControl removeOpenFile',
      'start/detached/last-start.ts': 'keepLastStart forgetLastStart findCrashed',
      'start/detached/log-files.ts': 'keepLog keepOpenLog',
      'start/detached/spawn-detached.ts': 'spawnDetached',
      'containers/stack/confinement.ts': 'directory write close',
      'testing/run/output-file.ts': 'constructor trim',
    },
    tests: anyOf(
      'test/cli/(project/(cleaned-|temporary-files|project\\.)|start/detached|records/produce-csv)',
      'test/containers/(docker/work-directory|stack/confinement)',
      'test/(start/secured-broker|testing/run/check-report)',
    ),
  },
  {
    name: 'deleting-stores',
    folder: '.',
    sources: anyOf(
      'streams/runtime/state-directory',
      'connect/worker/offsets/file-offset-store',
      'broker/runtime/tiering/directory-backend',
    ),
    functions: {
      'start/security/certificate.ts': 'loadOrCreateIn findForeignFile hasContent',
      'install/install-packages.ts': 'installPackages',
      'platform/java/jar-directory.ts': 'installJars refuseForeignFiles copyWithManifest',
      'connect/connectors/hdfs/hdfs-store.ts': '#recover #move',
    },
    tests: testsOf(
      'streams/(storage-engine|state-directory|local-state)',
      'connect/(worker/tasks/offsets|connectors/sinks/hdfs-store)',
      '(testing/tiered-storage|broker/tiering/directory-backend)',
      '(start/stored-certificate|cli/install/(install\\.|jar-directory))',
    ),
  },
  {
    name: 'deleting-topics',
    folder: '.',
    sources: anyOf('cli/(groups/internal-topics|topics/delete-records)'),
    functions: {
      'client/admin/streams-groups.ts': 'internalTopics',
      'cli/kafka-tools/groups/streams-deletion.ts': 'deleteInternalTopics findInternalTopics',
      'cli/kafka-tools/groups/streams-reset.ts': 'deleteTopics',
      'console/topics.ts': 'emptyTopic deleteTopic',
      'streams/runtime/topics.ts': 'resetApplication',
      'streams/runtime/topic-monitor.ts': 'run',
      'testing/library/shared-broker.ts': 'deleteOwnTopics',
    },
    tests: anyOf(
      'test/cli/(admin/(destructive-|dry-runs)|groups/streams-groups|kafka-tools/kafka-tools)',
      'test/(console/console-server|streams/(runtime\\.|runtime/delivery|topic-patterns)|testing/vitest\\.)',
    ),
  },
];
