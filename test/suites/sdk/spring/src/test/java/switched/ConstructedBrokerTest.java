package switched;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.util.ClassUtils;
import unchanged.Brokers;

/** Tests each broker class of this version of Spring Kafka. The attribute {@code kraft} selects one of them. */
class ConstructedBrokerTest {
    private final List<EmbeddedKafkaBroker> brokers = new ArrayList<>();

    static Stream<Class<?>> classes() {
        return Stream.of("", "ZK", "Kraft")
            .map(kind -> "org.springframework.kafka.test.EmbeddedKafka" + kind + "Broker")
            .filter(name -> ClassUtils.isPresent(name, null))
            .<Class<?>>map(name -> ClassUtils.resolveClassName(name, null))
            .filter(type -> !type.isInterface());
    }

    @AfterEach
    void stopBrokers() {
        brokers.forEach(EmbeddedKafkaBroker::destroy);
    }

    @ParameterizedTest
    @MethodSource("classes")
    void listensOnTheFixedPortOfItsProperties(Class<?> type) throws Exception {
        int port = freePorts(1)[0];
        var properties = Map.of("listeners", "PLAINTEXT://localhost:" + port, "port", "" + port);
        EmbeddedKafkaBroker broker = create(type, 1).brokerProperties(properties);
        assertThatThrownBy(() -> broker.addTopics("early")).hasMessageContaining("must be started");
        broker.afterPropertiesSet();
        assertThat(broker.getBrokersAsString()).endsWith(":" + port);
        // Only strict mode has the default of Apache Kafka.
        assertThat(Brokers.config(broker.getBrokersAsString(), "group.consumer.heartbeat.interval.ms"))
            .isEqualTo("5000");
        assertThatThrownBy(() -> invokeMethod(broker, isKraft(type) ? "getCluster" : "getKafkaServers"))
            .hasMessageContaining("-Dodradek.spring.enabled=false");

        // Spring's KRaft broker ignores fixed ports, so two of them may ask for the same one.
        EmbeddedKafkaBroker second = create(type, 1).kafkaPorts(port);
        if (isKraft(type)) {
            second.afterPropertiesSet();
            assertThat(second.getBrokersAsString()).doesNotEndWith(":" + port);
        } else {
            assertThatThrownBy(second::afterPropertiesSet).hasMessageContaining(port + "");
        }
    }

    @ParameterizedTest
    @MethodSource("classes")
    void aClusterHasItsPorts(Class<?> type) throws Exception {
        int[] ports = freePorts(3);
        EmbeddedKafkaBroker broker = create(type, 3).kafkaPorts(ports[0], 0, ports[2]);
        broker.afterPropertiesSet();
        assertThat(broker.getBrokersAsString()).matches(".*:" + ports[0] + ",.*:\\d+,.*:" + ports[2]);
        if (!isKraft(type)) {
            invokeMethod(broker, "bounce", (Object) invokeMethod(broker, "getBrokerAddress", 2));
            listen(ports[2]).close();
            invokeMethod(broker, "restart", 2);
            assertThatThrownBy(() -> listen(ports[2])).isInstanceOf(IOException.class);
        }
        broker.destroy();
        listen(ports[0]).close();
    }

    @ParameterizedTest
    @MethodSource("classes")
    void clientsGetOnlyThePlaintextListener(Class<?> type) throws Exception {
        String name = isKraft(type) ? "EXTERNAL" : "PLAINTEXT";
        EmbeddedKafkaBroker broker = create(type, 1).brokerProperties(Map.of(
            "listeners", "SECURE://localhost:0," + name + "://localhost:0,CONTROLLER://localhost:0",
            "listener.security.protocol.map", "SECURE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT," + name + ":PLAINTEXT",
            "sasl.enabled.mechanisms", "SCRAM-SHA-256"));
        broker.afterPropertiesSet();
        assertThat(broker.getBrokersAsString()).doesNotContain(",");
        broker.addTopics("reachable");
    }

    @ParameterizedTest
    @MethodSource("classes")
    void takesTheListenerNamesOfItsKindOfKafka(Class<?> type) throws Exception {
        String listeners = isKraft(type) ? "EXTERNAL://localhost:0,CONTROLLER://:0" : "PLAINTEXT://localhost:0";
        for (int count : new int[] {1, 2}) {
            EmbeddedKafkaBroker broker = create(type, count).brokerProperties(Map.of("listeners", listeners));
            broker.afterPropertiesSet();
            broker.addTopics("reachable");
        }
        var secured = create(type, 2).brokerProperties(Map.of("listeners", "SSL://localhost:0"));
        assertThatThrownBy(secured::afterPropertiesSet).hasMessageContaining("only with a count of 1");
    }

    @ParameterizedTest
    @MethodSource("classes")
    void anInvalidPropertyIsNamed(Class<?> type) throws Exception {
        EmbeddedKafkaBroker broker = create(type, 1).brokerProperties(Map.of("num.partitions", "many"));
        assertThatThrownBy(broker::afterPropertiesSet).hasMessageContaining("num.partitions");
    }

    private EmbeddedKafkaBroker create(Class<?> type, int count) throws Exception {
        var broker = (EmbeddedKafkaBroker) (isKraft(type)
            ? type.getConstructor(int.class, int.class, String[].class).newInstance(count, 1, new String[0])
            : type.getConstructor(int.class).newInstance(count));
        brokers.add(broker);
        return broker;
    }

    private static boolean isKraft(Class<?> type) {
        return type.getName().contains("Kraft");
    }

    /** Returns ports that the suite has reserved for this run. */
    private static int[] freePorts(int count) {
        return Stream.of(System.getenv("RESERVED_PORTS").split(",")).limit(count).mapToInt(Integer::parseInt).toArray();
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
