package odradek.junit.springkafka;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import odradek.junit.BrokerOptions;
import odradek.junit.TestBroker;

/**
 * Converts the settings of one of Spring Kafka's embedded brokers to the options of an equivalent Odradek broker.
 *
 * @param ports the port of each broker, or 0 for a free one
 * @param brokerProperties the configs that the test has set
 */
record EmbeddedKafkaSettings(
    boolean isKraft, int[] ports, int partitions, boolean controlledShutdown, Map<?, ?> brokerProperties) {

    private static final Pattern LISTENER_PORT = Pattern.compile("(?<=:)\\d{1,5}(?=\\s*(,|$))");

    /** {@code log} takes the warnings about the settings, and those of the broker. */
    BrokerOptions toOptions(Consumer<String> log) {
        Map<String, String> config = defaults();
        brokerProperties.forEach((key, value) -> config.put(key.toString(), value.toString().strip()));
        // The data is in memory. Kafka 3.0 has removed `port`, which most tests still set beside `listeners`.
        config.keySet().removeAll(Arrays.asList("log.dir", "log.dirs", "port"));
        config.keySet().removeIf(key -> key.startsWith("zookeeper."));
        BrokerOptions options = TestBroker.options().strict().brokers(ports.length).onLog(log);
        if (ports.length == 1) {
            setListeners(config, log);
        } else {
            dropPlaintextListeners(config, log);
            options.ports(Arrays.stream(ports).map(port -> usablePort(port, log)).toArray());
        }
        config.forEach(options::config);
        return options;
    }

    /** Returns the configs in which Spring's broker differs from the defaults of Apache Kafka or of Odradek. */
    private Map<String, String> defaults() {
        String count = String.valueOf(ports.length);
        String replicas = String.valueOf(Math.min(3, ports.length));
        Map<String, String> config = new LinkedHashMap<>();
        config.put("num.partitions", String.valueOf(partitions));
        config.put("controlled.shutdown.enable", String.valueOf(controlledShutdown));
        config.put("group.initial.rebalance.delay.ms", "0");
        config.put("min.insync.replicas", "1");
        config.put("default.replication.factor", isKraft ? "1" : count);
        config.put("offsets.topic.replication.factor", isKraft ? count : "1");
        config.put("transaction.state.log.replication.factor", replicas);
        if (!isKraft) {
            config.put("offsets.topic.num.partitions", "5");
        }
        if (ports.length == 1 && !brokerProperties.containsKey("broker.id")) {
            config.put("node.id", "0");
        }
        return config;
    }

    /** Sets the listeners of a single broker. As in Spring, {@code listeners} takes precedence over the port. */
    private void setListeners(Map<String, String> config, Consumer<String> log) {
        // Kafka's KRaft test kit calls its listener EXTERNAL, and a test that secures it refers to that name.
        boolean isExternal = config.getOrDefault("listener.security.protocol.map", "").contains("EXTERNAL:");
        String name = isExternal ? "EXTERNAL" : "PLAINTEXT";
        String wanted = config.getOrDefault("listeners", name + "://127.0.0.1:" + ports[0]);
        Matcher listenerPorts = LISTENER_PORT.matcher(wanted);
        String usable = listenerPorts.replaceAll(it -> String.valueOf(usablePort(Integer.parseInt(it.group()), log)));
        config.put("listeners", usable);
        if (!usable.equals(wanted)) {
            config.remove("advertised.listeners");
        }
    }

    /** All brokers share the configs, so a cluster takes its ports from {@code ports} alone. */
    private static void dropPlaintextListeners(Map<String, String> config, Consumer<String> log) {
        if (config.getOrDefault("listeners", "").matches("PLAINTEXT://[^,]*")) {
            log.accept("a cluster ignores listeners=" + config.remove("listeners") + ": set ports instead");
            config.remove("advertised.listeners");
        }
    }

    /**
     * Returns the port, or 0 if a KRaft broker cannot have it. Spring's KRaft broker ignores fixed ports, so a suite in
     * which two cached contexts ask for the same port passes on Apache Kafka.
     */
    private int usablePort(int port, Consumer<String> log) {
        if (!isKraft || port == 0) {
            return port;
        }
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException error) {
            log.accept("cannot listen on port " + port + " (" + error.getMessage() + "): using a free port instead");
            return 0;
        }
    }
}
