package odradek.junit.springkafka;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED_LISTENERS = "advertised.listeners";
    private static final String PROTOCOL_MAP = "listener.security.protocol.map";
    private static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";
    /**
     * The data is in memory, and the broker arranges its own quorum. Kafka 3.0 has removed {@code port}, which most
     * tests still set beside {@code listeners}.
     */
    private static final List<String> WITHOUT_EFFECT = List.of(
        "log.dir", "log.dirs", "port", "process.roles", "controller.listener.names", "controller.quorum.voters");
    private static final Pattern SECURE_PROTOCOL = Pattern.compile("SASL|SSL");
    private static final Pattern LISTENER_PORT = Pattern.compile("(?<=:)\\d{1,5}(?=\\s*(,|$))");

    /** {@code log} takes the warnings about the settings, and those of the broker. */
    BrokerOptions toOptions(Consumer<String> log) {
        Map<String, String> config = defaults();
        brokerProperties.forEach((key, value) -> config.put(key.toString(), value.toString().strip()));
        config.keySet().removeIf(key -> WITHOUT_EFFECT.contains(key) || key.startsWith("zookeeper."));
        config.computeIfPresent(LISTENERS, (key, value) -> brokerListeners(value));
        config.computeIfPresent(ADVERTISED_LISTENERS, (key, value) -> brokerListeners(value));
        BrokerOptions options = TestBroker.options().strict().brokers(ports.length).onLog(log);
        if (ports.length == 1) {
            setListeners(config, log);
        } else {
            dropListeners(config, log);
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
        if (!brokerProperties.containsKey("broker.id")) {
            config.put("node.id", "0");
        }
        return config;
    }

    /** Returns the name of the listener to which Spring's clients connect. */
    private String clientListener() {
        return isKraft ? "EXTERNAL" : "PLAINTEXT";
    }

    /** Removes the controller's listener and moves Spring's to the front. Returns null if no listener is left. */
    private String brokerListeners(String listeners) {
        String kept = Arrays.stream(listeners.split(","))
            .map(String::strip)
            .filter(it -> !it.startsWith("CONTROLLER:"))
            .sorted(Comparator.comparing(it -> !it.startsWith(clientListener() + ":")))
            .collect(Collectors.joining(","));
        return kept.isEmpty() ? null : kept;
    }

    /** Sets the listeners of a single broker. As in Spring, {@code listeners} takes precedence over the port. */
    private void setListeners(Map<String, String> config, Consumer<String> log) {
        boolean isMapped = config.getOrDefault(PROTOCOL_MAP, "").contains(clientListener() + ":");
        String name = isMapped ? clientListener() : "PLAINTEXT";
        String wanted = config.getOrDefault(LISTENERS, name + "://127.0.0.1:" + ports[0]);
        if (isKraft && wanted.startsWith("EXTERNAL:")) {
            // These are the defaults of Kafka's KRaft test kit.
            config.putIfAbsent(PROTOCOL_MAP, "EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT");
            config.putIfAbsent(INTER_BROKER_LISTENER, "EXTERNAL");
        }
        Matcher listenerPorts = LISTENER_PORT.matcher(wanted);
        String usable = listenerPorts.replaceAll(it -> String.valueOf(usablePort(Integer.parseInt(it.group()), log)));
        config.put(LISTENERS, usable);
        if (!usable.equals(wanted)) {
            config.remove(ADVERTISED_LISTENERS);
        }
    }

    /** All brokers share the configs, so a cluster takes its ports from {@code ports} alone. */
    private static void dropListeners(Map<String, String> config, Consumer<String> log) {
        String listeners = config.get(LISTENERS);
        if (SECURE_PROTOCOL.matcher(listeners + "," + config.get(PROTOCOL_MAP)).find()) {
            throw new UnsupportedOperationException("Odradek's embedded broker supports SASL and TLS only with a count "
                + "of 1: run this test with -Dodradek.spring.enabled=false");
        }
        if (listeners != null) {
            log.accept("a cluster ignores listeners=" + listeners + ": set ports instead");
        }
        config.keySet().removeAll(List.of(LISTENERS, ADVERTISED_LISTENERS, PROTOCOL_MAP, INTER_BROKER_LISTENER));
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
