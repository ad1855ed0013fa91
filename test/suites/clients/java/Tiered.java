// Runs steps on a tiered partition (test/suites/clients/storage/tiered.js). Usage: `Tiered NAME STEP…`, where a step is one of:
//
//   create=1:2    create the topic with these replicas      write=N    add round N, and wait until it is tiered
//   move=2:1      reassign it, and wait for the ISR         read=N     verify N rounds, from the first offset
//   lead=2        elect this preferred leader               delete     delete the oldest records, then the topic
//
// A round has committed records with consecutive numbers, and aborted transactions between them. One of those spans
// several segments, so that its marker is in a later segment than its first record.
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

public final class Tiered {
    static final TopicPartition PARTITION = new TopicPartition("tiered", 0);
    static final int TRANSACTIONS = 6;
    static final int RECORDS = 50;
    static final int ABORTED = TRANSACTIONS * RECORDS;
    static final int COMMITTED = ABORTED + 5 * RECORDS;
    /** Records lie in the future, so that a search by time does not find a transaction marker, which no consumer sees. */
    static final long AHEAD_MS = 30 * 60_000;
    static final String PADDING = " " + "x".repeat(5000);

    final Admin admin = JavaClient.admin();

    static void expect(String what, long actual, long expected) {
        if (actual != expected) throw new IllegalStateException(what + " is " + actual + " instead of " + expected);
    }

    static List<Integer> idsOf(String text) {
        return Arrays.stream(text.split(":")).map(Integer::valueOf).toList();
    }

    long offset(OffsetSpec spec) {
        return Handover.sure(() -> admin.listOffsets(Map.of(PARTITION, spec)).all().get().get(PARTITION).offset());
    }

    TopicPartitionInfo describe() {
        var topic = PARTITION.topic();
        return Handover.sure(() -> admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().get(0));
    }

    void create(String replicas) throws Exception {
        var configs = Map.of("remote.storage.enable", "true", "segment.bytes", "1048576",
            "local.retention.bytes", "1", "retention.ms", "-1", "file.delete.delay.ms", "100");
        admin.createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, idsOf(replicas))).configs(configs))).all().get();
    }

    static void send(KafkaProducer<byte[], byte[]> producer, String fate, int first) {
        for (int i = first; i < first + RECORDS; i++) {
            var value = JavaClient.bytes(fate + " " + i + PADDING);
            producer.send(new ProducerRecord<>(PARTITION.topic(), 0, System.currentTimeMillis() + AHEAD_MS, null, value));
        }
        producer.flush();
    }

    void write(int round) throws Exception {
        try (var committing = Handover.transactional("committing"); var aborting = Handover.transactional("aborting")) {
            for (int i = 0; i < TRANSACTIONS; i++) {
                int first = round * COMMITTED + i * RECORDS;
                committing.beginTransaction();
                send(committing, "committed", first);
                committing.commitTransaction();
                if (i <= 1) aborting.beginTransaction();
                send(aborting, "aborted", first);
                if (i == 0 || i == TRANSACTIONS - 1) aborting.abortTransaction();
            }
            // The round ends with more than a segment of committed records. A new Apache Kafka 4.3.1 follower deletes the
            // producer snapshot that it has downloaded, so it must not start inside a transaction that is then aborted.
            committing.beginTransaction();
            for (int i = ABORTED; i < COMMITTED; i += RECORDS) send(committing, "committed", round * COMMITTED + i);
            committing.commitTransaction();
        }
        // Only the active segment stays, which has fewer records than this.
        long end = offset(OffsetSpec.latest());
        Handover.until("the deletion of the uploaded segments", () -> offset(OffsetSpec.earliestLocal()) > end - 220);
    }

    List<ConsumerRecord<byte[], byte[]>> consume(String isolation) throws Exception {
        var records = new ArrayList<ConsumerRecord<byte[], byte[]>>();
        try (var consumer = JavaClient.consumer(Map.of("isolation.level", isolation, "auto.offset.reset", "none"))) {
            consumer.assign(Set.of(PARTITION));
            consumer.seek(PARTITION, 0);
            long end = offset(OffsetSpec.latest());
            JavaClient.until("the end of the log", () -> consumer.poll(Duration.ofMillis(100)).forEach(records::add),
                () -> consumer.position(PARTITION) >= end);
        }
        return records;
    }

    void read(int rounds) throws Exception {
        expect("the earliest offset", offset(OffsetSpec.earliest()), 0);
        var committed = consume("read_committed");
        expect("the number of committed records", committed.size(), rounds * COMMITTED);
        for (int i = 0; i < committed.size(); i++) {
            var record = committed.get(i);
            if (!new String(record.value()).equals("committed " + i + PADDING)) throw new IllegalStateException("read " + record);
        }
        var all = consume("read_uncommitted");
        expect("the number of all records", all.size(), rounds * (COMMITTED + ABORTED));
        for (int i = 0; i < all.size(); i += 97) {
            long time = all.get(i).timestamp();
            long first = all.stream().filter(it -> it.timestamp() >= time).findFirst().get().offset();
            expect("the offset for the time of record " + i, offset(OffsetSpec.forTimestamp(time)), first);
        }
        // Apache Kafka learns its last uploaded offset in a periodic task.
        Handover.until("the last tiered offset", () -> offset(OffsetSpec.latestTiered()) == offset(OffsetSpec.earliestLocal()) - 1);
        expect("the first pending offset", offset(OffsetSpec.earliestPendingUpload()), offset(OffsetSpec.earliestLocal()));
    }

    void move(String replicas) throws Exception {
        var ids = idsOf(replicas);
        admin.alterPartitionReassignments(Map.of(PARTITION, Optional.of(new NewPartitionReassignment(ids)))).all().get();
        Handover.until("the ISR " + ids, () -> {
            var partition = describe();
            return partition.replicas().stream().map(it -> it.id()).toList().equals(ids) && partition.isr().size() == ids.size();
        });
    }

    void lead(int id) throws Exception {
        admin.electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).partitions().get();
        Handover.until("leader " + id, () -> describe().leader() != null && describe().leader().id() == id);
    }

    static long objectCount() {
        try (var paths = Files.walk(Path.of(System.getenv("DIRECTORY"), "remote"))) {
            return paths.filter(it -> Files.isRegularFile(it) && !it.toString().contains("odradek-claim-")).count();
        } catch (java.io.IOException | java.io.UncheckedIOException deletedMeanwhile) {
            return Long.MAX_VALUE;
        }
    }

    void delete() throws Exception {
        long before = objectCount();
        admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(1000))).all().get();
        Handover.until("the deletion of four segments", () -> objectCount() <= before - 4 * 3);
        expect("the earliest offset", offset(OffsetSpec.earliest()), 1000);
        admin.deleteTopics(List.of(PARTITION.topic())).all().get();
        Handover.until("an empty remote tier", () -> objectCount() == 0);
    }

    void run(String step, String value) throws Exception {
        switch (step) {
            case "create" -> create(value);
            case "write" -> write(Integer.parseInt(value));
            case "read" -> read(Integer.parseInt(value));
            case "move" -> move(value);
            case "lead" -> lead(Integer.parseInt(value));
            case "delete" -> delete();
            default -> throw new IllegalArgumentException(step);
        }
    }

    public static void main(String[] args) {
        var tiered = new Tiered();
        for (String step : List.of(args).subList(1, args.length)) {
            String[] parts = (step + "=").split("=", -1);
            JavaClient.check(args[0] + "-" + step, () -> tiered.run(parts[0], parts[1]));
        }
        System.exit(0);
    }
}
