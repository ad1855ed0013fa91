package checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import odradek.junit.ActiveFault;
import odradek.junit.AuditReport;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.Fault;
import odradek.junit.Group;
import odradek.junit.NewRecord;
import odradek.junit.OdradekException;
import odradek.junit.Schema;
import odradek.junit.SentRequest;
import odradek.junit.Snapshot;
import odradek.junit.StoredRecord;
import odradek.junit.TestBroker;
import odradek.junit.Topic;
import odradek.junit.WaitException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The methods of {@link TestBroker} without Spring, checked against the Java client where bytes matter. */
@EmbeddedOdradek(partitions = 1, schemaRegistry = true, timeoutSeconds = 60)
class ApiTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    record Order(long id, BigDecimal price) {
    }

    private final TestBroker kafka;

    ApiTest(TestBroker kafka) {
        this.kafka = kafka;
    }

    @Test
    void numbersKeepEveryDigit() {
        Order order = new Order(9007199254740993L, new BigDecimal("0.12345678901234567890120"));
        kafka.produce("numbers", order);
        kafka.produce("numbers", List.of(1, BigInteger.TEN.pow(30), 10.0));
        String json = "{\"id\":9007199254740993,\"price\":0.12345678901234567890120}";
        assertThat(new String(firstRecord("numbers").value())).isEqualTo(json);
        List<StoredRecord> records = kafka.records("numbers");
        assertThat(records.get(0).value()).isEqualTo(json);
        assertThat(records.get(0).valueAs(Order.class)).isEqualTo(order);
        assertThat(records.get(1).valueAs(Object.class))
            .isEqualTo(List.of(1L, BigInteger.TEN.pow(30), new BigDecimal("10.0")));
    }

    @Test
    void bytesHeadersAndTimestampsAreWrittenUnchanged() {
        byte[] binary = {0, -1};
        Instant time = Instant.ofEpochMilli(System.currentTimeMillis()).minus(Duration.ofHours(1));
        kafka.produce(
            "bytes",
            NewRecord.of(binary).key(binary).header("trace", binary).header("trace", "é").partition(0).timestamp(time));
        kafka.produce("bytes", null);
        ConsumerRecord<byte[], byte[]> consumed = firstRecord("bytes");
        assertThat(consumed.key()).isEqualTo(binary);
        assertThat(consumed.value()).isEqualTo(binary);
        assertThat(consumed.headers().toArray()[0].value()).isEqualTo(binary);
        StoredRecord record = kafka.records("bytes").get(0);
        assertThat(record.valueBytes()).isEqualTo(binary);
        assertThat(record.keyBytes()).isEqualTo(binary);
        assertThat(record.headers().get("trace").get(0)).isEqualTo(binary);
        assertThat(record.header("trace")).isEqualTo("é");
        assertThat(record.timestamp()).isEqualTo(time);
        assertThat(kafka.records("bytes").get(1).value()).isNull();
    }

    @Test
    void schemasEncodeInTheWireFormat() {
        Schema schema = Schema.avro("""
            {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}""");
        kafka.createTopic(Topic.named("avro").valueSchema(schema).records(NewRecord.of(Map.of("id", 1))));
        assertThat(firstRecord("avro").value()).containsExactly(0, 0, 0, 0, 1, 2);
        assertThat(kafka.records("avro").get(0).value()).isEqualTo("{\"id\":1}");
        assertThat(kafka.withSchemas(false).records("avro").get(0).value()).isEqualTo("\0\0\0\0\1\2");
    }

    @Test
    void aMisspelledTopicAndAForgottenSerializerFail() throws Exception {
        kafka.createTopic(Topic.named("invoices").valueSchema(Schema.avro("\"long\"")));
        assertThatThrownBy(() -> kafka.records("invocies")).hasMessageContaining("did you mean invoices?");
        kafka.withSchemas(false).produce("invoices", "own");
        assertThat(kafka.records("invoices").get(0).value()).isEqualTo("own");
        send(kafka, "invoices");
        assertThatThrownBy(() -> kafka.records("invoices"))
            .hasMessageContaining("offset 1 of invoices-0 has no schema id: client shop");
        assertThat(kafka.withSchemas(false).records("invoices")).hasSize(2);
    }

    @Test
    void advancingTimeWaitsForRetentionAndDoesNotAgeLaterRecords() throws Exception {
        try (TestBroker own = TestBroker.options().topic(Topic.named("orders")).timeout(MINUTE).start()) {
            own.time().advance(Duration.ofDays(8));
            send(own, "orders");
            own.time().advance(Duration.ofMinutes(6));
            assertThat(own.records("orders")).hasSize(1);
            own.faults().add(Fault.slowDisk(Duration.ofMillis(20)));
            own.time().advance(Duration.ofDays(8));
            assertThat(own.records("orders")).isEmpty();
        }
    }

    @Test
    void aGroupWhoseNameNeedsEscapingIsAwaitedAndReset() {
        kafka.produce("jobs", "one");
        Group group = kafka.group("a/b c?é");
        try (var consumer = newConsumer("a/b c?é")) {
            consumer.subscribe(List.of("jobs"));
            assertThat(consumer.poll(MINUTE)).hasSize(1);
            consumer.commitSync();
            assertThat(group.awaitReady(1).get(0).assignment()).isEqualTo(Map.of("jobs", List.of(0)));
            group.awaitCaughtUp();
        }
        group.resetToEarliest();
        assertThat(group.offsets()).containsExactly(new Group.Offset("jobs", 0, 0, 1));
    }

    @Test
    void theAuditFindsARetryThatWasStoredTwice() throws Exception {
        kafka.createTopic(Topic.named("doubled"));
        kafka.clearAudit();
        kafka.faults().add(Fault.on("Produce").error("REQUEST_TIMED_OUT").times(1));
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrapServers(), "enable.idempotence", false);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("doubled", "one")).get();
        }
        AuditReport.Finding risk = kafka.audit().risks().get(0);
        assertThat(risk.kind()).isEqualTo("storedTwice");
        assertThat(risk.offsets()).containsExactly(new AuditReport.Offsets(1, 1));
        assertThat(kafka.audit("keySplit", "storedTwice:doubled").accepted()).containsExactly(risk);
    }

    @Test
    void faultsHitAndRequestsAreListed() throws Exception {
        kafka.createTopic(Topic.named("faulty").config("retention.ms", -1));
        kafka.clearRequests();
        ActiveFault fault = kafka.faults().add(Fault.on("Produce").error("NOT_LEADER_OR_FOLLOWER").times(1));
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrapServers());
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("faulty", "one")).get();
        }
        assertThat(fault.hits()).isEqualTo(1);
        assertThat(kafka.requests("Produce"))
            .extracting(SentRequest::errors)
            .containsExactly(List.of("NOT_LEADER_OR_FOLLOWER"), List.of());
    }

    @Test
    void registryFaultsHitAndRefusalsAreReported() {
        URI version = URI.create(kafka.schemaRegistryUrl() + "/subjects/absent-value/versions/1");
        Fault outage = Fault.onRegistry(Fault.Registry.READ).subject("absent-value").status(503).times(1);
        ActiveFault fault = kafka.faults().add(outage);
        assertThatThrownBy(() -> version.toURL().openStream()).hasMessageContaining("response code: 503");
        assertThatThrownBy(() -> version.toURL().openStream()).isInstanceOf(IOException.class);
        assertThat(fault.hits()).isEqualTo(1);
        assertThat(kafka.report()).contains("requested subject absent-value");
        kafka.clearRequests();
    }

    @Test
    void eventsReachTheBroker() {
        kafka.createTopic(Topic.named("moving"));
        kafka.group("moving").resetToEarliest("moving");
        kafka.faults().add(Fault.now().group("moving").moveCoordinator()).awaitHits(1);
        kafka.faults().add(Fault.on("Fetch").hasRecords().nth(2).evict()).remove();
        assertThatThrownBy(() -> kafka.faults().add(Fault.now().group("moving").rebalance()))
            .hasMessageContaining("group moving has no member");
    }

    @Test
    void tierFaultsHitTheUploads(@TempDir Path tier) {
        var options = TestBroker.options()
            .config("odradek.tier", tier.toString())
            .config("remote.log.manager.task.interval.ms", "20")
            .config("remote.log.manager.task.retry.backoff.ms", "10")
            .topic(Topic.named("tiered").config("internal.segment.bytes", 100));
        try (TestBroker broker = options.timeout(MINUTE).start()) {
            broker.produce("tiered", "first");
            for (Fault fault : List.of(Fault.downTier(), Fault.deniedTier(), Fault.slowTier(Duration.ofMillis(1)))) {
                ActiveFault active = broker.faults().add(fault);
                broker.produce("tiered", "next");
                active.awaitHits(1);
                active.remove();
            }
        }
    }

    @Test
    void errorsNameTheirCause() {
        kafka.createTopic(Topic.named("empty"));
        assertThatThrownBy(() -> kafka.withTimeout(Duration.ofMillis(200)).records("empty", 1))
            .isInstanceOf(WaitException.class)
            .hasMessageContaining("empty");
        assertThatThrownBy(() -> kafka.faults().add(Fault.on("Produce").error("NOT_LEADER_OR_FOLOWER")))
            .hasMessageContaining("NOT_LEADER_OR_FOLLOWER");
        assertThatThrownBy(() -> TestBroker.options().config("num.partitions", "many").start())
            .isInstanceOf(OdradekException.class)
            .hasMessageContainingAll("did not start", "num.partitions");
    }

    @Test
    void aSavedSnapshotStartsAnotherBrokerWhoseTimeExpiresRecords(@TempDir Path directory) throws IOException {
        kafka.produce("saved", "one");
        Snapshot snapshot = kafka.snapshot();
        snapshot.save(directory);
        assertThatThrownBy(() -> snapshot.save(directory)).hasMessageContaining("not empty");
        try (TestBroker copy = TestBroker.options().snapshot(directory).timeout(MINUTE).start()) {
            assertThat(copy.records("saved")).hasSize(1);
            copy.time().freeze();
            Instant before = copy.time().now();
            copy.time().advance(Duration.ofDays(8));
            assertThat(copy.time().now()).isEqualTo(before.plus(Duration.ofDays(8)));
            assertThat(copy.records("saved")).isEmpty();
        }
    }

    @Test
    void aClusterRecoversFromANetworkPartitionAndARestart() {
        try (TestBroker cluster = TestBroker.options().brokers(3).topic(Topic.named("t")).timeout(MINUTE).start()) {
            cluster.partition(1);
            cluster.heal();
            cluster.broker(1).stop();
            cluster.produce("t", "one");
            cluster.broker(1).restart();
            cluster.moveLeader("t", 0, 1);
            assertThat(cluster.records("t", 1).get(0).value()).isEqualTo("one");
        }
    }

    private static void send(TestBroker broker, String topic) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", broker.bootstrapServers(), "client.id", "shop");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "{\"id\":1}")).get();
        }
    }

    private KafkaConsumer<byte[], byte[]> newConsumer(String group) {
        Map<String, Object> config =
            Map.of("bootstrap.servers", kafka.bootstrapServers(), "group.id", group, "auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private ConsumerRecord<byte[], byte[]> firstRecord(String topic) {
        try (var consumer = newConsumer("reader")) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return consumer.poll(MINUTE).iterator().next();
        }
    }
}
