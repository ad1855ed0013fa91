package billing;

import static org.assertj.core.api.Assertions.assertThat;

import odradek.junit.EmbeddedOdradek;
import odradek.junit.TestBroker;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest
@EmbeddedOdradek(count = 3, topics = {"orders", "invoices"}, partitions = 1, timeoutSeconds = 60)
// No other test should get this context, whose cluster has lost a broker.
@DirtiesContext
class FailoverTest {
    @Test
    void billingSurvivesTheLossOfALeader(TestBroker kafka) {
        kafka.moveLeader("orders", 0, 2);
        kafka.group("billing").awaitReady();
        kafka.broker(2).kill();
        kafka.produce("orders", "1", "coffee");
        assertThat(kafka.records("invoices", 1).get(0).value()).isEqualTo("invoice for coffee");
    }
}
