package billing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Duration;
import odradek.junit.TestBroker;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(OdradekResource.class)
class QuarkusBillingTest {
    TestBroker kafka;

    @Test
    void anOrderIsBilled() {
        TestBroker patient = kafka.withTimeout(Duration.ofSeconds(60));
        patient.produce("orders", "coffee");
        assertEquals("invoice for coffee", patient.records("invoices", 1).get(0).value());
    }
}
