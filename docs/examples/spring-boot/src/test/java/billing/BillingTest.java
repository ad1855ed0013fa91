package billing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import odradek.junit.ActiveFault;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.Fault;
import odradek.junit.NewRecord;
import odradek.junit.Snapshot;
import odradek.junit.StoredRecord;
import odradek.junit.TestBroker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

@SpringBootTest
// The long timeout is for busy CI machines. The default is 10 s.
@EmbeddedOdradek(topics = {"orders", "invoices"}, partitions = 1, timeoutSeconds = 60)
class BillingTest {
    @Autowired
    TestBroker kafka;
    @Autowired
    KafkaListenerEndpointRegistry listeners;
    Snapshot before;

    @BeforeEach
    void takeSnapshot() {
        before = kafka.snapshot();
    }

    /** Gives the next test empty topics. The listeners stop meanwhile, so that they forget their positions. */
    @AfterEach
    void restoreSnapshot() {
        listeners.stop();
        before.restore();
        listeners.start();
    }

    @Test
    void eachOrderIsBilled() {
        kafka.produceAll("orders", List.of(NewRecord.of("coffee").key("1"), NewRecord.of("tea").key("2")));
        assertThat(kafka.records("invoices", 2))
            .extracting(StoredRecord::value)
            .containsExactly("invoice for coffee", "invoice for tea");
    }

    @Test
    void aLostResponseCausesNoSecondInvoice() {
        ActiveFault fault = kafka.faults().add(Fault.on("Produce").closeConnection().afterRequest().times(1));
        kafka.group("billing").awaitReady();
        kafka.produce("orders", "1", "coffee");
        fault.awaitHits(1);
        kafka.group("billing").awaitCaughtUp();
        assertThat(kafka.records("invoices")).hasSize(1);
    }
}
