package checks;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.Map;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.TestBroker;
import odradek.junit.WaitException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** test/suites/sdk/java.js checks these tests' reports. Surefire does not select this class by itself. */
@EmbeddedOdradek(topics = "bills", timeoutSeconds = 60)
class FailsWithCause {
    private TestBroker kafka;

    @BeforeEach
    void requestAMissingTopic(TestBroker broker) {
        kafka = broker;
        Map<String, Object> config =
            Map.of("bootstrap.servers", kafka.bootstrapServers(), "allow.auto.create.topics", false);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.partitionsFor("lost");
        }
    }

    @Test
    void waits() {
        kafka.withTimeout(Duration.ofSeconds(1)).records("bills", 1);
    }

    @Test
    void wraps() {
        assertDoesNotThrow(this::waits);
    }

    @Test
    void collects() {
        assertAll(this::waits);
    }

    @Test
    void catches() {
        assertThrows(WaitException.class, this::waits);
        fail("for another reason");
    }

    @Test
    void clears() {
        kafka.clearRequests();
        fail("for another reason");
    }
}
