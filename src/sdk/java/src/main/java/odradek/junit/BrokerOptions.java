package odradek.junit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The options of a broker that a test starts itself, as returned by {@link TestBroker#options()}. */
public final class BrokerOptions {
    static final int DEFAULT_TIMEOUT_SECONDS = 10;
    /** Seeding must not fail on a busy machine just because the test wants short waits. */
    private static final Duration SEED_TIMEOUT = Duration.ofSeconds(60);

    private final List<String> arguments = new ArrayList<>();
    private final Map<String, Object> config = new LinkedHashMap<>();
    private final Map<String, String> passwords = new LinkedHashMap<>();
    private final List<Topic> topics = new ArrayList<>();
    private Duration timeout = Duration.ofSeconds(DEFAULT_TIMEOUT_SECONDS);
    private int count = 1;
    private int[] ports = {};
    private boolean hasOwnProcess;
    /** Null until {@link #onLog} is called. */
    private Consumer<String> logListener;

    BrokerOptions() {
    }

    /** Converts the annotation. {@code resolve} replaces the placeholders in a string. */
    static BrokerOptions of(EmbeddedOdradek annotation, UnaryOperator<String> resolve) {
        BrokerOptions options = new BrokerOptions()
            .brokers(annotation.count())
            .ports(annotation.ports())
            .config("num.partitions", annotation.partitions())
            .timeout(Duration.ofSeconds(annotation.timeoutSeconds()));
        for (String property : annotation.brokerProperties()) {
            String[] keyAndValue = resolve.apply(property).split("=", 2);
            if (keyAndValue.length < 2) {
                throw new IllegalArgumentException("invalid broker property \"" + property + "\": expected key=value");
            }
            options.config(keyAndValue[0].strip(), keyAndValue[1].strip());
        }
        for (String topic : annotation.topics()) {
            options.arguments.add("--topic=" + resolve.apply(topic));
        }
        if (!annotation.snapshot().isEmpty()) {
            options.snapshot(Path.of(resolve.apply(annotation.snapshot())));
        }
        if (annotation.strict()) {
            options.strict();
        }
        if (annotation.shortWaits()) {
            options.shortWaits();
        }
        if (!annotation.kafkaVersion().isEmpty()) {
            options.kafkaVersion(resolve.apply(annotation.kafkaVersion()));
        }
        for (String user : annotation.users()) {
            String[] nameAndPassword = resolve.apply(user).split(":", 2);
            if (nameAndPassword.length < 2) {
                throw new IllegalArgumentException("invalid user \"" + user + "\": expected name:password");
            }
            options.user(nameAndPassword[0], nameAndPassword[1]);
        }
        if (annotation.tls()) {
            options.tls();
        }
        if (annotation.rest()) {
            options.rest();
        }
        if (annotation.console()) {
            options.console();
        }
        if (annotation.connect()) {
            options.connect();
        }
        if (annotation.ownProcess()) {
            options.ownProcess();
        }
        return annotation.schemaRegistry() ? options.schemaRegistry() : options;
    }

    /** Starts a cluster if {@code count} is above one. */
    public BrokerOptions brokers(int count) {
        this.count = count;
        return this;
    }

    /** Sets the client port of each broker. 0 picks a free port, which is the default. */
    public BrokerOptions ports(int... ports) {
        this.ports = ports.clone();
        return this;
    }

    /** Turns on strict mode: the broker behaves as Apache Kafka does wherever a client can see a difference. */
    public BrokerOptions strict() {
        arguments.add("--strict");
        return this;
    }

    /** Shortens the waits for rebalances and pending fetches, also in strict mode. */
    public BrokerOptions shortWaits() {
        arguments.add("--short-waits");
        return this;
    }

    /** Offers clients only the APIs and features of an Apache Kafka release, such as {@code "3.6"}. */
    public BrokerOptions kafkaVersion(String version) {
        arguments.add("--kafka-version=" + version);
        return this;
    }

    /** Sets a broker config. */
    public BrokerOptions config(String key, Object value) {
        config.put(key, value);
        return this;
    }

    /** Adds a topic to create at startup. */
    public BrokerOptions topic(Topic topic) {
        topics.add(topic);
        return this;
    }

    /** Starts the schema registry. */
    public BrokerOptions schemaRegistry() {
        arguments.add("--schema-registry=0");
        return this;
    }

    /** Starts the REST proxy, at {@link TestBroker#restUrl()}. */
    public BrokerOptions rest() {
        arguments.add("--rest=0");
        return this;
    }

    /** Serves the web console at {@link TestBroker#adminUrl()}. */
    public BrokerOptions console() {
        arguments.addAll(List.of("--console", "--admin-port=0"));
        return this;
    }

    /**
     * Adds a user. Clients must then authenticate with SASL: see {@link TestBroker#clientProperties()}. The methods of
     * {@link TestBroker} act as the first user.
     *
     * @throws IllegalArgumentException if the name contains a colon
     */
    public BrokerOptions user(String name, String password) {
        if (name.contains(":")) {
            throw new IllegalArgumentException("invalid user name \"" + name + "\": it must not contain a colon");
        }
        passwords.put(name, Objects.requireNonNull(password, "password"));
        return this;
    }

    /** Requires TLS, with a generated certificate. Clients must trust {@link TestBroker#caFile()}. */
    public BrokerOptions tls() {
        arguments.add("--tls");
        return this;
    }

    /** Starts Kafka Connect. {@link TestBroker#connector} creates connectors in it. */
    public BrokerOptions connect() {
        arguments.add("--connect-port=0");
        return ownProcess();
    }

    /** Gives the broker a process of its own. By default, brokers share a process, in which they start much faster. */
    public BrokerOptions ownProcess() {
        hasOwnProcess = true;
        return this;
    }

    /** Starts from a directory that {@link Snapshot#save} has written. */
    public BrokerOptions snapshot(Path directory) {
        arguments.add("--from=" + directory);
        return this;
    }

    /** Sets the timeout of all waits: 10 s by default, at most 60 s. */
    public BrokerOptions timeout(Duration duration) {
        timeout = duration;
        return this;
    }

    /**
     * Passes each warning and error that the broker logs to {@code listener}, on another thread. Without a listener,
     * warnings about the config go to standard error.
     */
    public BrokerOptions onLog(Consumer<String> listener) {
        logListener = listener;
        return this;
    }

    /**
     * Starts an in-memory broker. It runs until it is closed or the JVM ends.
     *
     * @throws OdradekException if a config or a topic is invalid, or a port is in use
     * @throws IllegalArgumentException if the number of ports differs from the number of brokers
     */
    public TestBroker start() {
        List<String> all = new ArrayList<>(arguments);
        config.forEach((key, value) -> all.add("--override=" + key + "=" + value));
        passwords.forEach((name, password) -> all.add("--user=" + name + ":" + password));
        all.addAll(layoutArguments());
        topics.stream().map(Topic::argument).filter(Objects::nonNull).forEach(all::add);
        Consumer<String> listener = Objects.requireNonNullElse(logListener, line -> { });
        RunningBroker process = hasOwnProcess ? BrokerProcess.broker(all, listener) : HostedBroker.start(all, listener);
        if (logListener == null) {
            Json.list(process.addresses(), "warnings", String.class).forEach(TestBroker::warn);
        }
        String testingUrl = Json.string(process.addresses(), "adminUrl") + "/testing";
        var security = new Security(new LinkedHashMap<>(passwords), Json.string(process.addresses(), "caFile"));
        TestBroker broker = new TestBroker(new Api(process, security, testingUrl, timeout), null);
        try {
            topics.stream().filter(it -> it.argument() == null).forEach(broker.withTimeout(SEED_TIMEOUT)::createTopic);
        } catch (RuntimeException error) {
            broker.close();
            throw error;
        }
        return broker;
    }

    private List<String> layoutArguments() {
        boolean hasFixedPort = Arrays.stream(ports).anyMatch(port -> port != 0);
        if (hasFixedPort && ports.length != count) {
            throw new IllegalArgumentException(
                "invalid ports " + Arrays.toString(ports) + ": expected one for each of the " + count + " brokers");
        }
        String list = Arrays.stream(ports).mapToObj(String::valueOf).collect(Collectors.joining(","));
        if (count != 1) {
            return List.of("--brokers=" + count, hasFixedPort ? "--ports=" + list : "--port=0");
        }
        if (hasFixedPort) {
            return List.of("--port=" + list);
        }
        return config.containsKey("listeners") ? List.of() : List.of("--port=0");
    }
}
