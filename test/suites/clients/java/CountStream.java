// One instance of an exactly-once Kafka Streams application that counts the records of each key, for
// test/suites/clients/transactions/streams.js. With the argument `streams` it uses the Streams rebalance protocol (KIP-1071), and
// otherwise the classic one.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

public final class CountStream {
    /**
     * Returns the key: the value's last two digits at most. Grouping by it sends the records through a repartition
     * topic.
     */
    static String keyOf(String value) {
        String number = value.substring(value.indexOf('-') + 1);
        return number.substring(Math.max(0, number.length() - 2));
    }

    static StreamsBuilder builder() {
        var builder = new StreamsBuilder();
        var store = Stores.inMemoryKeyValueStore("counts");
        builder.stream(System.getenv("INPUT"), Consumed.with(Serdes.String(), Serdes.String()))
            .groupBy((key, value) -> keyOf(value), Grouped.with("by-key", Serdes.String(), Serdes.String()))
            .count(Materialized.<String, Long>as(store).withKeySerde(Serdes.String()).withValueSerde(Serdes.Long()))
            .toStream()
            .mapValues(String::valueOf)
            .peek((key, count) -> System.out.println("moved 1"))
            .to(System.getenv("OUTPUT"), Produced.with(Serdes.String(), Serdes.String()));
        return builder;
    }

    static Properties properties(boolean isStreamsGroup) {
        var properties = new Properties();
        properties.put(StreamsConfig.APPLICATION_ID_CONFIG, System.getenv("GROUP"));
        properties.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, System.getenv("BOOTSTRAP"));
        properties.put(StreamsConfig.STATE_DIR_CONFIG, System.getenv("STATE"));
        properties.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        properties.put(StreamsConfig.REPLICATION_FACTOR_CONFIG, 1);
        properties.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 50);
        properties.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, 1);
        // Without the cache every count is emitted, so the test can detect gaps and duplicates.
        properties.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        if (isStreamsGroup) {
            properties.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
        } else {
            properties.put(StreamsConfig.consumerPrefix("session.timeout.ms"), 3000);
            properties.put(StreamsConfig.consumerPrefix("heartbeat.interval.ms"), 500);
        }
        properties.put(StreamsConfig.consumerPrefix("auto.offset.reset"), "earliest");
        return properties;
    }

    public static void main(String[] args) throws Exception {
        var streams = new KafkaStreams(builder().build(), properties(args.length > 0 && args[0].equals("streams")));
        streams.setStateListener((now, before) -> {
            System.out.println("state " + now);
            if (now == KafkaStreams.State.ERROR) Runtime.getRuntime().halt(1);
        });
        streams.start();
        new BufferedReader(new InputStreamReader(System.in)).readLine(); // blocks until the test driver closes stdin or kills this
        streams.close();
        System.exit(0);
    }
}
