// Consumes TOPIC with client.rack set to RACK while brokers fail and restart, for test/suites/clients/cluster/near-replica.js.
// python/near_reader.py is the librdkafka equivalent.
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public final class NearReader {
    static final int PARTITIONS = 3;
    static final AtomicLong total = new AtomicLong(Long.MAX_VALUE);

    static void listen() {
        try (var reader = new BufferedReader(new InputStreamReader(System.in))) {
            total.set(Long.parseLong(reader.readLine()));
        } catch (IOException error) {
            throw new IllegalStateException(error);
        }
    }

    public static void main(String[] arguments) {
        var properties = new Properties();
        properties.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
        properties.put("client.rack", System.getenv("RACK"));
        properties.put("auto.offset.reset", "none");
        properties.put("enable.auto.commit", false);
        // This is how long the consumer keeps its preferred read replica, or stays with the leader after an error.
        properties.put("metadata.max.age.ms", 2000);
        properties.put("request.timeout.ms", 5000);
        properties.put("reconnect.backoff.max.ms", 200);
        var listener = new Thread(NearReader::listen);
        listener.setDaemon(true);
        listener.start();
        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            var partitions = IntStream.range(0, PARTITIONS).mapToObj(p -> new TopicPartition(System.getenv("TOPIC"), p)).toList();
            consumer.assign(partitions);
            for (var partition : partitions) consumer.seek(partition, 0);
            long[] expected = IntStream.range(0, PARTITIONS).asLongStream().toArray();
            long count = 0;
            while (count < total.get()) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    long value = Long.parseLong(record.value());
                    if (value != expected[record.partition()]) {
                        throw new AssertionError("partition " + record.partition() + " has " + value + ", not "
                            + expected[record.partition()] + ", at " + record.offset());
                    }
                    expected[record.partition()] += PARTITIONS;
                    count++;
                }
                System.out.println("read " + count);
            }
        }
    }
}
