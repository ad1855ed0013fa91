// Handles one order, and makes the mistake in its argument. For test/suites/clients/testing/service-hints.js.
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class OrderService {
    static final Duration POLL = Duration.ofMillis(100);

    public static void main(String[] arguments) throws InterruptedException {
        String mistake = arguments[0];
        var config = new HashMap<String, Object>(Map.of(
            "bootstrap.servers", System.getenv("BOOTSTRAP"),
            "transactional.id", "billing-tx",
            "group.id", "billing",
            "enable.auto.commit", false,
            "auto.offset.reset", mistake.equals("latest") ? "latest" : "earliest"));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        consumer.subscribe(List.of("orders"));
        producer.initTransactions();
        var records = consumer.poll(POLL);
        while (records.isEmpty()) records = consumer.poll(POLL);

        producer.beginTransaction();
        try {
            producer.send(outputOf(mistake)).get();
            if (mistake.equals("abort")) producer.abortTransaction();
            else {
                producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                if (!mistake.equals("no-commit")) producer.commitTransaction();
            }
        } catch (ExecutionException refused) {
            producer.abortTransaction();
        }
        System.out.println("handled");
        while (true) consumer.poll(POLL);
    }

    static ProducerRecord<String, String> outputOf(String mistake) {
        if (mistake.equals("too-large")) return new ProducerRecord<>("invoices", "x".repeat(20_000));
        if (!mistake.equals("dead-letter")) {
            return new ProducerRecord<>(mistake.equals("other-topic") ? "invoice" : "invoices", "a");
        }
        var letter = new ProducerRecord<String, String>("orders.DLT", "a");
        letter.headers().add("x-error", "no price".getBytes());
        return letter;
    }
}
