package billing;

import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.util.Map;
import odradek.junit.TestBroker;

/** Starts a broker before the application, and sets each test's fields of the type {@code TestBroker}. */
public class OdradekResource implements QuarkusTestResourceLifecycleManager {
    private TestBroker kafka;

    @Override
    public Map<String, String> start() {
        kafka = TestBroker.options().start();
        return Map.of("kafka.bootstrap.servers", kafka.bootstrapServers());
    }

    @Override
    public void inject(TestInjector injector) {
        injector.injectIntoFields(kafka, new TestInjector.MatchesType(TestBroker.class));
    }

    @Override
    public void stop() {
        kafka.close();
    }
}
