package checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import odradek.junit.ActiveFault;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.Fault;
import odradek.junit.TestBroker;
import odradek.junit.Topic;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** JUnit runs the tests of a class before those of its nested classes. */
@EmbeddedOdradek
class LifecycleTest {
    static TestBroker outer;
    static TestBroker inner;
    static ActiveFault fault;

    @Test
    void aTestAddsAFault(TestBroker kafka) {
        outer = kafka;
        fault = kafka.faults().add(Fault.on("Fetch").closeConnection());
        assertThat(fault.hits()).isZero();
    }

    @Test
    void portsMustMatchTheBrokers() {
        assertThatThrownBy(TestBroker.options().brokers(3).ports(9092)::start)
            .hasMessage("invalid ports [9092]: expected one for each of the 3 brokers");
    }

    @Test
    void aMisspelledConfigAndAMissingTopicCauseWarnings() {
        PrintStream original = System.err;
        var printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true));
        try (TestBroker kafka = TestBroker.options().config("num.partitons", 3).topic(Topic.named("orders")).start()) {
            assertThat(kafka.records("orders.DLT")).isEmpty();
        } finally {
            System.setErr(original);
        }
        assertThat(printed.toString()).contains(
            "odradek: unknown config num.partitons is ignored: did you mean num.partitions?",
            "odradek: topic orders.DLT does not exist, so it has no records");
    }

    @Test
    void topicsAreCreatedWithOnlyASaslListener() throws Exception {
        String module = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
        var options = TestBroker.options()
            .config("listeners", "SASL_PLAINTEXT://127.0.0.1:0")
            .config("security.inter.broker.protocol", "SASL_PLAINTEXT")
            .config("sasl.enabled.mechanisms", "PLAIN")
            .config("listener.name.sasl_plaintext.plain.sasl.jaas.config", module + "user_alice=secret;")
            .topic(Topic.named("orders").partitions(3));
        try (TestBroker kafka = options.start();
            Admin admin = Admin.create(Map.of(
                "bootstrap.servers", kafka.bootstrapServers(),
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", module + "username=alice password=secret;"))) {
            var topics = admin.describeTopics(List.of("orders")).allTopicNames().get();
            assertThat(topics.get("orders").partitions()).hasSize(3);
        }
    }

    @AfterAll
    static void onlyTheNestedBrokerHasStopped() {
        assertThat(inner.report()).contains("does not respond");
        assertThat(outer.report()).contains("Clients have sent nothing");
    }

    @Nested
    class WithoutAnnotation {
        @Test
        void sharesTheBrokerButNotTheFault(TestBroker kafka) {
            assertThat(kafka).isSameAs(outer);
            assertThatThrownBy(fault::hits).hasMessageContaining("no fault");
        }
    }

    @Nested
    @EmbeddedOdradek(strict = true, shortWaits = true)
    class WithShortWaits {
        @Test
        void hasNoRebalanceDelay(TestBroker kafka) throws Exception {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
                var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
                var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
                assertThat(config.get("group.initial.rebalance.delay.ms").value()).isEqualTo("0");
            }
        }
    }

    @Nested
    @EmbeddedOdradek(strict = true, kafkaVersion = "3.6")
    class WithAnnotation {
        @Test
        void hasItsOwnBroker(TestBroker kafka) {
            inner = kafka;
            assertThat(kafka.bootstrapServers()).isNotEqualTo(outer.bootstrapServers());
        }

        @Test
        void isStrictAndKeepsItsPort(TestBroker kafka) throws Exception {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + kafka.ports()[0]))) {
                var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
                var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
                assertThat(config.get("group.initial.rebalance.delay.ms").value()).isEqualTo("3000");
                var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
                assertThat(features).containsOnlyKeys("metadata.version");
            }
            assertThatThrownBy(TestBroker.options().ports(kafka.ports())::start).hasMessageContaining("in use");
        }
    }
}
