// Runs two members that start at the end of the log for each group type in the arguments, for test/suites/clients/testing/ready.js.
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

public class LatestReader {
    static final Duration POLL = Duration.ofMillis(500);

    public static void main(String[] types) {
        for (String type : types) {
            for (int member = 0; member < 2; member++) new Thread(() -> run(type, "java-" + type)).start();
        }
    }

    static void run(String type, String name) {
        var properties = new Properties();
        properties.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
        if (type.equals("streams")) {
            runStreams(properties, name);
            return;
        }
        properties.put("group.id", name);
        var text = new StringDeserializer();
        if (type.equals("share")) {
            var consumer = new KafkaShareConsumer<>(properties, text, text);
            consumer.subscribe(List.of(name));
            print(() -> consumer.poll(POLL));
            return;
        }
        if (type.equals("consumer")) properties.put("group.protocol", "consumer");
        if (type.equals("cooperative")) {
            properties.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
        }
        var consumer = new KafkaConsumer<>(properties, text, text);
        consumer.subscribe(List.of(name));
        print(() -> consumer.poll(POLL));
    }

    static void runStreams(Properties properties, String name) {
        properties.put("application.id", name);
        properties.put("group.protocol", "streams");
        properties.put("auto.offset.reset", "latest");
        var builder = new StreamsBuilder();
        builder.stream(name, Consumed.with(Serdes.String(), Serdes.String()))
            .foreach((key, value) -> System.out.println("record " + value));
        new KafkaStreams(builder.build(), properties).start();
    }

    static void print(Supplier<ConsumerRecords<String, String>> poll) {
        while (true) {
            for (var record : poll.get()) System.out.println("record " + record.value());
        }
    }
}
