/** What the console can offer, as the server has written it into the page. */

const FEATURES: readonly string[] =
  document.querySelector<HTMLMetaElement>('meta[name=odradek-features]')?.content.split(' ') ?? [];

/** Whether the console runs in a broker's process, and so can see that broker's connections. */
export const HAS_BROKER: boolean = FEATURES.includes('broker');
/** Whether the broker runs with `--testing`, which enables the Testing page. */
export const IS_TESTING_ENABLED: boolean = FEATURES.includes('testing');
/** Whether the Testing page controls a cluster, whose brokers can be stopped, and not a single broker. */
export const IS_TEST_CLUSTER: boolean = FEATURES.includes('test-cluster');
export const HAS_CONNECT: boolean = FEATURES.includes('connect');
/** Whether the console knows a schema registry. Without one, it can read schemas but not change them. */
export const HAS_REGISTRY: boolean = FEATURES.includes('schema-registry');
