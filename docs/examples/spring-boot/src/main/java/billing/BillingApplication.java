package billing;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The application under test: it reads orders and writes an invoice for each. */
@SpringBootApplication
public class BillingApplication {
    private final KafkaTemplate<String, String> template;

    public BillingApplication(KafkaTemplate<String, String> template) {
        this.template = template;
    }

    @KafkaListener(topics = "orders", groupId = "billing")
    void bill(ConsumerRecord<String, String> order) {
        template.send("invoices", order.key(), "invoice for " + order.value()).join();
    }
}
