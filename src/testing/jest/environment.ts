/**
 * `testEnvironment: 'odradek/jest/environment'`: Jest's Node environment, extended to clean up after each test of
 * `odradek/jest`.
 */
import { loadPackage } from '../../base/load-package.ts';
import { BEFORE_EACH_KEY, CLEANUPS_KEY, type Cleanup } from './cleanups.ts';

/**
 * The part of Jest's environment that is used here. It is declared locally, so that this package's types do not depend
 * on Jest's.
 */
type NodeEnvironment = { readonly global: object; teardown(): Promise<void> };
type NewEnvironment = new (...options: readonly never[]) => NodeEnvironment;
type TestEvent = {
  readonly name: string;
  readonly test?: { readonly errors: unknown[] };
  readonly runtimeGlobals?: { readonly beforeEach: unknown };
};

const jestsOwn = loadPackage('jest-environment-node') as {
  readonly TestEnvironment?: NewEnvironment;
};
if (jestsOwn.TestEnvironment === undefined)
  throw new Error(
    'odradek/jest/environment needs Jest 28 or later: run "npm install --save-dev jest@latest"',
  );
const NodeTestEnvironment: NewEnvironment = jestsOwn.TestEnvironment;

class KafkaEnvironment extends NodeTestEnvironment {
  private readonly endings: Cleanup[] = [];

  constructor(...options: readonly never[]) {
    super(...options);
    Object.assign(this.global, { [CLEANUPS_KEY]: this.endings });
  }

  async handleTestEvent({ name, test, runtimeGlobals }: TestEvent): Promise<void> {
    if (name === 'setup')
      Object.assign(this.global, { [BEFORE_EACH_KEY]: runtimeGlobals?.beforeEach });
    if (name === 'test_done') await this.end(test!.errors);
  }

  /** Also cleans up resources that a test started but did not await. */
  override async teardown(): Promise<void> {
    while (this.endings.length > 0) await this.end([]);
    await super.teardown();
  }

  /** Runs the pending cleanups. `errors` holds the finished test's errors, and cleanup failures are added to it. */
  private async end(errors: unknown[]): Promise<void> {
    const ofTest = [...errors];
    for (const end of this.endings.splice(0).reverse()) {
      await end(ofTest.length > 0, ofTest).catch((error: unknown) => errors.push(error));
    }
  }
}

export default KafkaEnvironment;
