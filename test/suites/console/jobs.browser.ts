/** Tests the ordinary jobs in a narrow window. kafka.long.browser.ts runs them against Apache Kafka. */
import { afterAll, beforeAll } from 'vitest';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { ConsolePage, NARROW } from './console-page.ts';
import { testOrdinaryJobs } from './ordinary-jobs.ts';
import { OtherClient } from './other-client.ts';

let kafka: TestBroker;
const ui = new ConsolePage(() => kafka.adminUrl!);

beforeAll(async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  kafka = await startTestBroker({
    console: true,
    schemaRegistry: true,
    connect: {},
    config,
    timeoutMs: 90_000,
  });
});
afterAll(() => kafka?.stop());

testOrdinaryJobs(ui, new OtherClient(() => kafka), NARROW, (path) => ui.open(path));
