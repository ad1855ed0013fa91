/** Opens a new resource for each Jest test, behind one proxy object. */

import { reportOptionsFor } from '../faults/report-options.ts';
import type { ReportOptions } from '../faults/types.ts';
import { BEFORE_EACH_KEY, CLEANUPS_KEY, type Cleanup } from './cleanups.ts';

export type Opened<Kafka> = {
  readonly kafka: Kafka;
  /** Returns the report that is printed when the test has failed. */
  readonly report: (options: ReportOptions) => Promise<string>;
  readonly close: () => Promise<void>;
};

type JestGlobals = {
  readonly [BEFORE_EACH_KEY]?: (act: () => Promise<void>) => void;
  readonly [CLEANUPS_KEY]?: Cleanup[];
};

/**
 * Opens the resource before each test of the enclosing file or `describe` block, and closes it after the test's last
 * hook.
 */
export function forEachTest<Kafka extends object>(open: () => Promise<Opened<Kafka>>): Kafka {
  const { [BEFORE_EACH_KEY]: beforeEach, [CLEANUPS_KEY]: endings } = globalThis as JestGlobals;
  if (beforeEach === undefined || endings === undefined) {
    throw new Error(
      "odradek/jest works only in Jest test files, and requires testEnvironment: 'odradek/jest/environment'",
    );
  }
  let present: Kafka | null = null;
  beforeEach(async () => {
    let opened: Opened<Kafka> | null = null;
    let isOver = false;
    const opening = open();
    endings.push(async (hasFailed, errors) => {
      isOver = true;
      if (opened === null) {
        // The resource is still opening, because Jest abandons a hook after 5 s. No test will use it, so close it once
        // it has opened.
        const closing = opening.then(({ close }) => close()).catch(() => {});
        endings.push(() => closing);
        return;
      }
      present = null;
      const { report, close } = opened;
      try {
        if (hasFailed) console.error(await report(reportOptionsFor(errors)));
      } finally {
        await close();
      }
    });
    const inTime = await opening;
    if (isOver) return;
    opened = inTime;
    present = opened.kafka;
  });
  return new Proxy({} as Kafka, {
    get: (_, name) => {
      if (present !== null) return Reflect.get(present, name);
      throw new Error(
        `${String(name)} is available only in a test or in beforeEach, because each test has its own instance`,
      );
    },
  });
}
