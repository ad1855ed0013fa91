package billing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import odradek.junit.TestBroker;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** A test that had a {@code KafkaContainer}. The broker ends with the JVM, so it outlives Spring's cached context. */
@SpringBootTest
class WithoutContainerTest {
    static TestBroker kafka = TestBroker.options().start();

    @DynamicPropertySource
    static void kafkaProperties(DynamicPropertyRegistry registry) {
        registry.add("spring.kafka.bootstrap-servers", kafka::bootstrapServers);
    }

    @Test
    void anOrderIsBilled(@Autowired KafkaTemplate<String, String> template) {
        template.send("orders", "1", "coffee");
        assertThat(kafka.withTimeout(Duration.ofSeconds(60)).records("invoices", 1).get(0).value())
            .isEqualTo("invoice for coffee");
    }
}
