/**
 * Warns, once per config, about dynamic configs that have no effect. The startup code warns about those in the
 * properties file.
 */
import type { BrokerLogger } from '../../base/logger.ts';
import { findIneffectiveConfigs, ineffectiveConfigsText } from '../core/config/config-effects.ts';
import type { ConfigResourceView } from '../core/metadata/image.ts';

export class IneffectiveConfigs {
  private readonly logger: BrokerLogger;
  private readonly loggedKeys: Set<string>;

  constructor(logger: BrokerLogger) {
    this.logger = logger;
    this.loggedKeys = new Set();
  }

  warnAboutResources(resources: Iterable<ConfigResourceView>): void {
    const news = new Map<string, string>();
    for (const { resourceType, values } of resources) {
      if (values.size === 0) continue;
      for (const [name, reason] of findIneffectiveConfigs(resourceType, values)) {
        if (!this.loggedKeys.has(name)) news.set(name, reason);
      }
    }
    this.warnOf(news);
  }

  /** Warns once about a setting that has no effect because of another config. */
  warnOnce(name: string, reason: string): void {
    if (!this.loggedKeys.has(name)) this.warnOf(new Map([[name, reason]]));
  }

  private warnOf(news: ReadonlyMap<string, string>): void {
    if (news.size === 0) return;
    for (const name of news.keys()) this.loggedKeys.add(name);
    this.logger.warn(ineffectiveConfigsText(news));
  }
}
