package checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;

/** Starts a broker with the options for services and security, and uses what each provides. */
@EmbeddedOdradek(rest = true, console = true, topics = "orders")
class OptionsTest {
    static String get(String url) throws IOException {
        var connection = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Accept", "*/*");
        try (InputStream page = connection.getInputStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    @Test
    void theRestProxyAndTheConsoleRespond(TestBroker kafka) throws IOException {
        assertThat(get(kafka.restUrl() + "/topics")).isEqualTo("[\"orders\"]");
        assertThat(get(kafka.adminUrl())).contains("<html");
    }

    @Test
    void aSecuredBrokerWithConnectLeavesNoCaBehind() throws Exception {
        Path caFile;
        try (TestBroker kafka = TestBroker.options().user("alice", "a").user("bob", "b").tls().connect().start();
            Admin admin = Admin.create(kafka.clientProperties("bob"))) {
            kafka.connector("a").apply(Map.of("connector.class", "Datagen", "quickstart", "users", "kafka.topic", "a"));
            assertThat(kafka.withTimeout(Duration.ofMinutes(1)).records("a", 1)).isNotEmpty();
            assertThat(admin.listTopics().names().get()).contains("a");
            caFile = kafka.caFile();
            assertThat(caFile).exists();
        }
        assertThat(caFile.getParent()).doesNotExist();
    }

    @Test
    void onlyImmediateCreationReturnsATopicToTheRequestThatCreatesIt() {
        try (TestBroker plain = TestBroker.options().start();
            TestBroker immediate = TestBroker.options().config("odradek.auto.create.immediate", true).start()) {
            assertThat(partitionsOfNewTopic(plain)).isEmpty();
            assertThat(partitionsOfNewTopic(immediate)).hasSize(1);
        }
    }

    static List<PartitionInfo> partitionsOfNewTopic(TestBroker kafka) {
        Map<String, Object> config = Map.of("bootstrap.servers", kafka.bootstrapServers());
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            return consumer.partitionsFor("new");
        }
    }

    @Test
    void aMissingOptionAndAnInvalidUserAreNamed(TestBroker kafka) {
        assertThatThrownBy(kafka::caFile).hasMessageContaining("option tls");
        assertThatThrownBy(() -> kafka.clientProperties("bob")).hasMessageContaining("without a user bob");
        assertThatThrownBy(() -> TestBroker.options().user("a:b", "c")).hasMessageContaining("colon");
    }
}
