// Tests share groups (KIP-932) with Java's KafkaShareConsumer and its tools: implicit and explicit acknowledgement,
// released and rejected records, expired locks, the delivery limit, and consumers that join and leave.
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.tools.ShareConsumerPerformance;
import org.apache.kafka.tools.consumer.ConsoleShareConsumer;
import org.apache.kafka.tools.consumer.ConsoleShareConsumerOptions;
import org.apache.kafka.tools.consumer.group.ShareGroupCommand;

public final class ShareClient {
    static final String BOOTSTRAP = System.getenv("BOOTSTRAP");
    static final Duration MOMENT = Duration.ofMillis(200);

    static String topicOf(String name) {
        return System.getenv("SUITE") + "-" + name;
    }

    /** Creates a topic with one partition, and configures a group of the same name to read from its beginning. */
    static String create(Admin admin, String name, String... configs) throws Exception {
        String topic = topicOf(name);
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        var changes = new ArrayList<AlterConfigOp>();
        changes.add(new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET));
        for (int i = 0; i < configs.length; i += 2) {
            changes.add(new AlterConfigOp(new ConfigEntry(configs[i], configs[i + 1]), AlterConfigOp.OpType.SET));
        }
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, topic), changes)).all().get();
        return topic;
    }

    static void produce(String topic, int from, int to) {
        Map<String, Object> config = Map.of("bootstrap.servers", BOOTSTRAP);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int i = from; i < to; i++) producer.send(new ProducerRecord<>(topic, null, "" + i));
        }
    }

    static KafkaShareConsumer<String, String> open(String topic, String... more) {
        var config = new HashMap<String, Object>(Map.of("bootstrap.servers", BOOTSTRAP, "group.id", topic));
        for (int i = 0; i < more.length; i += 2) config.put(more[i], more[i + 1]);
        var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    /** Polls until `count` records have arrived. */
    static List<ConsumerRecord<String, String>> poll(
        KafkaShareConsumer<String, String> consumer, int count, Consumer<ConsumerRecord<String, String>> each
    ) {
        var all = new ArrayList<ConsumerRecord<String, String>>();
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (all.size() < count) {
            if (System.nanoTime() > deadline) throw new IllegalStateException(all.size() + " records instead of " + count);
            for (var got : consumer.poll(MOMENT)) {
                all.add(got);
                each.accept(got);
            }
        }
        return all;
    }

    static void expect(Object actual, Object expected) {
        if (!expected.equals(actual)) throw new IllegalStateException(actual + " instead of " + expected);
    }

    static void implicit(Admin admin) throws Exception {
        String topic = create(admin, "implicit");
        produce(topic, 0, 5000);
        var times = new TreeMap<Integer, Integer>();
        for (int round = 0; round < 2; round++) {
            try (var consumer = open(topic)) {
                int from = round * 2500;
                while (times.size() < from + 2500) {
                    poll(consumer, 1, got -> times.merge(Integer.parseInt(got.value()), 1, Integer::sum));
                }
                consumer.commitSync();
            }
        }
        expect(times.size(), 5000);
        expect(times.values().stream().mapToInt(it -> it).max().getAsInt(), 1);
    }

    static void explicit(Admin admin) throws Exception {
        String topic = create(admin, "explicit", "share.delivery.count.limit", "3");
        produce(topic, 0, 9);
        var deliveries = new TreeMap<Integer, List<Integer>>();
        try (var consumer = open(topic, "share.acknowledgement.mode", "explicit")) {
            // A third of the records are accepted and a third rejected. The rest are released until they reach the
            // delivery limit.
            poll(consumer, 3 + 3 + 3 * 3, got -> {
                int number = Integer.parseInt(got.value());
                deliveries.computeIfAbsent(number, it -> new ArrayList<>()).add((int) got.deliveryCount().get());
                var type = List.of(AcknowledgeType.ACCEPT, AcknowledgeType.REJECT, AcknowledgeType.RELEASE).get(number % 3);
                consumer.acknowledge(got, type);
            });
            consumer.commitSync();
            expect(consumer.poll(Duration.ofSeconds(1)).count(), 0);
        }
        for (int i = 0; i < 9; i++) expect(deliveries.get(i), i % 3 == 2 ? List.of(1, 2, 3) : List.of(1));
    }

    static void locks(Admin admin) throws Exception {
        String topic = create(admin, "locks", "share.record.lock.duration.ms", "1000");
        produce(topic, 0, 2);
        try (var first = open(topic, "share.acknowledgement.mode", "explicit"); var second = open(topic)) {
            var kept = poll(first, 2, got -> { });
            expect(kept.get(0).deliveryCount().get(), (short) 1);
            // The first consumer lets its locks expire, and may acquire the records again before the second one gets
            // them.
            var again = poll(second, 2, got -> { });
            expect(again.get(0).deliveryCount().get() > 1, true);
            second.commitSync();
        }
    }

    static void shared(Admin admin) throws Exception {
        String topic = create(admin, "shared");
        var times = new TreeMap<Integer, Integer>();
        try (var first = open(topic, "max.poll.records", "50"); var second = open(topic, "max.poll.records", "50")) {
            first.poll(MOMENT);
            second.poll(MOMENT);
            int[] counts = new int[2];
            int produced = 0;
            long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
            // One consumer may get a whole batch, so more records are produced until both have received some.
            while ((times.size() < produced || counts[0] == 0 || counts[1] == 0) && System.nanoTime() < deadline) {
                if (times.size() == produced) {
                    produce(topic, produced, produced + 2000);
                    produced += 2000;
                }
                for (var got : first.poll(MOMENT)) { times.merge(Integer.parseInt(got.value()), 1, Integer::sum); counts[0]++; }
                for (var got : second.poll(MOMENT)) { times.merge(Integer.parseInt(got.value()), 1, Integer::sum); counts[1]++; }
            }
            expect(times.size(), produced);
            expect(counts[0] + counts[1], produced);
            expect(counts[0] > 0 && counts[1] > 0, true);
        }
    }

    static void tool(Admin admin) throws Exception {
        String topic = create(admin, "tool");
        produce(topic, 0, 10);
        try (var consumer = open(topic)) {
            poll(consumer, 10, got -> { });
            consumer.commitSync();
        }
        GroupTools.expect(GroupTools.run(ShareGroupCommand::main, "--list"), topic);
        GroupTools.expect(GroupTools.run(ShareGroupCommand::main, "--describe", "--group", topic), topic + " " + topic + " 0 0 0");
        GroupTools.expect(GroupTools.run(ShareGroupCommand::main, "--reset-offsets", "--group", topic, "--topic", topic,
            "--to-earliest", "--execute"), topic + " " + topic + " 0 0");
        try (var consumer = open(topic)) {
            poll(consumer, 10, got -> { });
        }
        GroupTools.expect(GroupTools.run(ShareGroupCommand::main, "--delete", "--group", topic), "successful");
    }

    static String console(String topic, String... more) {
        var args = new ArrayList<>(List.of("--topic", topic, "--group", topic, "--formatter-property", "print.delivery=true"));
        args.addAll(List.of(more));
        return GroupTools.run(all -> {
            try {
                ConsoleShareConsumer.run(new ConsoleShareConsumerOptions(all));
            } catch (IOException error) {
                throw new UncheckedIOException(error);
            }
        }, args.toArray(new String[0]));
    }

    static void console(Admin admin) throws Exception {
        String topic = create(admin, "console");
        produce(topic, 0, 3);
        GroupTools.expect(console(topic, "--max-messages", "3", "--release"), "Delivery:1 2\n", "total of 3 messages");
        GroupTools.expect(console(topic, "--max-messages", "3"), "Delivery:2 2\n", "total of 3 messages");
        GroupTools.expect(console(topic, "--timeout-ms", "1000"), "total of 0 messages");
    }

    static void performance(Admin admin) throws Exception {
        String topic = create(admin, "performance");
        produce(topic, 0, 5000);
        String printed = GroupTools.run(ShareConsumerPerformance::main, "--topic", topic, "--group", topic, "--num-records", "5000",
            "--threads", "4", "--timeout", "30000", "--hide-header");
        // The columns are start, end, MB, MB/s, records/s, records and milliseconds.
        expect(printed.strip().split(", ")[5], "5000");
    }

    /**
     * Runs one stay of a data directory on one broker (test/suites/clients/storage/share-handover.js). The records that the previous
     * stay left must be redelivered with the delivery counts that it recorded. Of twelve new records, some are then
     * accepted, some released, and some still acquired when the broker stops.
     */
    static void stay(int stay) throws Exception {
        Path left = Path.of(System.getenv("DIRECTORY"), "left");
        String topic = topicOf("stays");
        if (stay == 0) {
            try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", BOOTSTRAP))) {
                create(admin, "stays", "share.delivery.count.limit", "10");
            }
        } else {
            takeLeft(topic, Files.readAllLines(left));
        }
        produce(topic, stay * 12, stay * 12 + 12);
        // This consumer is never closed, because that would release its records.
        var consumer = open(topic, "share.acknowledgement.mode", "explicit");
        var deliveries = new TreeMap<Integer, Integer>();
        Consumer<ConsumerRecord<String, String>> note = got -> deliveries.put(numberOf(got), (int) got.deliveryCount().get());
        while (deliveries.size() < 12 || deliveries.entrySet().stream().anyMatch(it -> it.getKey() % 3 != 0 && it.getValue() < 2)) {
            poll(consumer, 1, note.andThen(got ->
                consumer.acknowledge(got, numberOf(got) % 3 == 0 ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE)));
            consumer.commitSync();
        }
        var lines = new TreeMap<Integer, String>();
        for (var got : poll(consumer, 1, note)) {
            int count = got.deliveryCount().get();
            // The last delivery of an acquired record may not be persisted, because the record was never acknowledged.
            lines.put(numberOf(got), count + " " + (count + 1));
            if (numberOf(got) % 3 != 1) continue;
            consumer.acknowledge(got, AcknowledgeType.RELEASE);
            lines.put(numberOf(got), (count + 1) + " " + (count + 1));
        }
        consumer.commitSync();
        deliveries.forEach((number, count) -> {
            if (number % 3 != 0) lines.putIfAbsent(number, (count + 1) + " " + (count + 1));
        });
        Files.write(left, lines.entrySet().stream().map(it -> it.getKey() + " " + it.getValue()).toList());
    }

    static int numberOf(ConsumerRecord<String, String> got) {
        return Integer.parseInt(got.value());
    }

    /**
     * Consumes the records that the previous stay left. Each line has a record number, and its minimum and maximum
     * delivery count.
     */
    static void takeLeft(String topic, List<String> lines) {
        var deliveries = new TreeMap<Integer, Integer>();
        try (var consumer = open(topic)) {
            poll(consumer, lines.size(), got -> deliveries.put(numberOf(got), (int) got.deliveryCount().get()));
            consumer.commitSync();
        }
        expect(deliveries.size(), lines.size());
        for (String line : lines) {
            String[] parts = line.split(" ");
            int count = deliveries.getOrDefault(Integer.parseInt(parts[0]), 0);
            if (count < Integer.parseInt(parts[1]) || count > Integer.parseInt(parts[2])) {
                throw new IllegalStateException("delivery " + count + " of what was left as " + line);
            }
        }
    }

    interface Case {
        void run(Admin admin) throws Exception;
    }

    public static void main(String[] args) {
        if (args.length > 0) {
            int stay = Integer.parseInt(args[0]);
            JavaClient.check("stay-" + stay + "-" + args[1], () -> stay(stay));
            Runtime.getRuntime().halt(0);
        }
        GroupTools.keepRunning();
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", BOOTSTRAP))) {
            var cases = new TreeMap<String, Case>(Map.of("implicit", ShareClient::implicit, "explicit", ShareClient::explicit,
                "locks", ShareClient::locks, "shared", ShareClient::shared, "tool", ShareClient::tool,
                "console", ShareClient::console, "performance", ShareClient::performance));
            cases.forEach((name, it) -> JavaClient.check(name, () -> it.run(admin)));
        }
        System.exit(0);
    }
}
