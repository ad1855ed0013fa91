/**
 * Warns, once per config, about dynamic configs that have no effect, and once per resource about those that this release
 * does not know or accept. The startup code warns about those in the properties file.
 */

import { inBatches } from '../../base/collections/batches.ts';
import { getOrMake } from '../../base/collections/maps.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import type { KafkaRelease } from '../../protocol/kafka-release.ts';
import {
  findIneffectiveConfigs,
  findUnusableConfigs,
  ineffectiveConfigsText,
  resourceKindOf,
} from '../core/config/config-effects.ts';
import {
  type ConfigResourceView,
  hasDeadLetterQueues,
  type MetadataImageView,
} from '../core/metadata/image.ts';

/** An upgraded cluster can have the same removed config on thousands of topics. */
const NAMES_PER_WARNING = 100;

export class IneffectiveConfigs {
  private readonly logger: BrokerLogger;
  private readonly release: KafkaRelease | null;
  private readonly loggedKeys: Set<string>;

  constructor(logger: BrokerLogger, release: KafkaRelease | null) {
    this.release = release;
    this.logger = logger;
    this.loggedKeys = new Set();
  }

  warnAboutResources(image: MetadataImageView, resources: readonly ConfigResourceView[]): void {
    this.warnOfUnusable(resources, hasDeadLetterQueues(image));
    const news = new Map<string, string>();
    for (const { resourceType, values } of resources) {
      if (values.size === 0) continue;
      for (const [name, reason] of findIneffectiveConfigs(resourceType, values, this.release)) {
        if (!this.loggedKeys.has(name)) news.set(name, reason);
      }
    }
    this.warnOf(news);
  }

  /** Warns once about a setting that has no effect because of another config. */
  warnOnce(name: string, reason: string): void {
    if (!this.loggedKeys.has(name)) this.warnOf(new Map([[name, reason]]));
  }

  private warnOfUnusable(resources: readonly ConfigResourceView[], hasQueues: boolean): void {
    const resourcesByWarning = new Map<string, string[]>();
    for (const { resourceType, resourceName, values } of resources) {
      for (const [name, reason] of findUnusableConfigs(
        resourceType,
        values,
        hasQueues,
        this.release,
      )) {
        const warning = `cannot apply the stored ${resourceKindOf(resourceType)} config ${name}: ${reason}`;
        const key = `${warning} ${resourceName}`;
        if (this.loggedKeys.has(key)) continue;
        this.loggedKeys.add(key);
        getOrMake(resourcesByWarning, warning, () => []).push(resourceName || '<default>');
      }
    }
    for (const [warning, names] of resourcesByWarning) {
      for (const some of inBatches(names, NAMES_PER_WARNING))
        this.logger.warn(`${warning}. It is set on ${some.join(', ')}`);
    }
  }

  private warnOf(news: ReadonlyMap<string, string>): void {
    if (news.size === 0) return;
    for (const name of news.keys()) this.loggedKeys.add(name);
    this.logger.warn(ineffectiveConfigsText(news));
  }
}
