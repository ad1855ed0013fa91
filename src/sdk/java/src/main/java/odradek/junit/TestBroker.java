package odradek.junit;

import com.google.gson.JsonElement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A running broker or cluster. {@link EmbeddedOdradek} provides one, and {@link #options()} starts one without JUnit.
 * A method throws {@link WaitException} on timeout, and {@link OdradekException} on any other failure.
 */
public final class TestBroker implements AutoCloseable {
    private final Api api;
    /** Whether records are encoded and decoded with the schema registry. Null leaves the decision to the topic. */
    private final Boolean usesSchemas;

    TestBroker(Api api, Boolean usesSchemas) {
        this.api = api;
        this.usesSchemas = usesSchemas;
    }

    /**
     * Begins to configure a broker.
     *
     * <pre>{@code
     * try (TestBroker kafka = TestBroker.options().brokers(3).topic(Topic.named("orders")).start()) {
     *     kafka.produce("orders", "coffee");
     * }
     * }</pre>
     */
    public static BrokerOptions options() {
        return new BrokerOptions();
    }

    /** Returns the value for a client's {@code bootstrap.servers}. */
    public String bootstrapServers() {
        return Json.string(api.process().addresses(), "bootstrapServers");
    }

    /** Returns the client port of each broker. */
    public int[] ports() {
        return Json.list(api.process().addresses(), "brokers", broker -> Json.string(broker, "bootstrapServers"))
            .stream()
            .mapToInt(servers -> Integer.parseInt(servers.split(",")[0].replaceFirst(".*:", "")))
            .toArray();
    }

    /** Returns the node id of each broker, in the order of {@link #ports()}. */
    public int[] nodeIds() {
        return Json.list(api.process().addresses(), "brokers", broker -> Json.string(broker, "nodeId"))
            .stream()
            .mapToInt(Integer::parseInt)
            .toArray();
    }

    /** Returns the URL of the admin server, which serves the HTTP testing API and metrics. */
    public String adminUrl() {
        return Json.string(api.process().addresses(), "adminUrl");
    }

    /** Returns the URL of the schema registry, or throws if it was not started. */
    public String schemaRegistryUrl() {
        return serviceUrl("schemaRegistryUrl", "the schema registry", "schemaRegistry");
    }

    /** Returns the URL of Connect's REST API, or throws if Connect was not started. */
    public String connectUrl() {
        return serviceUrl("connectUrl", "Connect", "connect");
    }

    /** Returns the URL of the REST proxy, or throws if it was not started. */
    public String restUrl() {
        return serviceUrl("restUrl", "the REST proxy", "rest");
    }

    /** Returns a PEM file with the CA that clients must trust, or throws if the broker was started without TLS. */
    public Path caFile() {
        if (api.security().caFile() == null) {
            throw new OdradekException("the broker has no CA: start it with the option tls");
        }
        return Path.of(api.security().caFile());
    }

    /** Returns a new map with a client's {@code bootstrap.servers}, and its settings for TLS and the first user. */
    public Map<String, Object> clientProperties() {
        return clientProperties(api.security().firstUser());
    }

    /**
     * Like {@link #clientProperties()}, for another user.
     *
     * @throws IllegalArgumentException if the broker was started without this user
     */
    public Map<String, Object> clientProperties(String user) {
        Map<String, Object> properties = api.security().clientProperties(user);
        properties.put("bootstrap.servers", bootstrapServers());
        return properties;
    }

    /** Returns a connector, which need not exist yet. Throws if Connect was not started. */
    public Connector connector(String name) {
        return new Connector(api, new Api(api.process(), api.security(), connectUrl(), api.timeout()), name);
    }

    /** Returns a view of this broker whose waits have another timeout, of at most 60 s. */
    public TestBroker withTimeout(Duration timeout) {
        return new TestBroker(new Api(api.process(), api.security(), api.baseUrl(), timeout), usesSchemas);
    }

    /**
     * Returns a view of this broker that always or never encodes and decodes records with the schema registry. By
     * default, only the records of a {@link Topic} that has a schema are encoded and decoded.
     */
    public TestBroker withSchemas(boolean enabled) {
        return new TestBroker(api, enabled);
    }

    /** Creates a topic, registers its schemas and writes its records. */
    public void createTopic(Topic topic) {
        api.await("POST", "topics", topic.body());
    }

    /** Writes one record: a {@link NewRecord}, or a value as for {@link NewRecord#of}. */
    public void produce(String topic, Object value) {
        produceAll(topic, List.of(value instanceof NewRecord record ? record : NewRecord.of(value)));
    }

    /** Writes one record with a key. */
    public void produce(String topic, Object key, Object value) {
        produce(topic, NewRecord.of(value).key(key));
    }

    /** Writes records and waits for their acknowledgement. Creates the topic if it does not exist. */
    public void produceAll(String topic, List<NewRecord> records) {
        api.await("POST", recordsPath(topic), records.stream().map(NewRecord::body).toList());
    }

    /**
     * Returns the records that a {@code read_committed} consumer can read now, ordered by timestamp. A topic that does
     * not exist counts as empty, and causes a warning on standard error.
     *
     * @throws OdradekException for a likely typo, or a record that a client wrote without the id of the topic's schema
     */
    public List<StoredRecord> records(String topic) {
        return read(recordsPath(topic));
    }

    /** Waits until the topic has {@code count} records, and returns them. */
    public List<StoredRecord> records(String topic, int count) {
        return read(Api.query(recordsPath(topic), "count", count));
    }

    /** Returns the waits and offsets of a classic, consumer or share group. */
    public Group group(String groupId) {
        return new Group(api, groupId);
    }

    /** Returns the fault injection API. */
    public Faults faults() {
        return new Faults(api);
    }

    /** Returns the requests of one Kafka API, such as {@code Produce}, among the last 1,000 client requests. */
    public List<SentRequest> requests(String apiName) {
        return Json.list(api.call("GET", Api.query("requests", "api", apiName), null), "items", SentRequest.class);
    }

    /** Forgets the client requests so far, and the possible causes of earlier failures. */
    public void clearRequests() {
        api.call("DELETE", "requests", null);
    }

    /**
     * Returns where clients have lost records so far, or risk losing them. Call it when they have finished. Each
     * argument accepts known findings, as {@code KIND} or {@code KIND:TOPIC}.
     */
    public AuditReport audit(String... accept) {
        String path = Api.query("audit", "accept", accept.length == 0 ? null : String.join(",", accept));
        return Json.GSON.fromJson(api.call("GET", path, null), AuditReport.class);
    }

    /** Starts a new audit, which knows nothing of earlier requests. */
    public void clearAudit() {
        api.call("DELETE", "audit", null);
    }

    /** Returns the broker's clock. */
    public VirtualTime time() {
        return new VirtualTime(api);
    }

    /** Captures all topics, records, groups, transactions and configs. */
    public Snapshot snapshot() {
        return new Snapshot(api, Json.string(api.call("POST", "snapshots", null), "id"));
    }

    /** Simulates a power loss and a restart of a single broker, which loses its unflushed data. */
    public void cutPower() {
        api.call("POST", "power-cut", null);
    }

    /** Returns a broker of the cluster. Node ids start at 1, unless the config {@code node.id} is 0. */
    public ClusterBroker broker(int nodeId) {
        return new ClusterBroker(api, nodeId);
    }

    /** Makes a broker of the cluster the leader of a partition, and waits until it leads. */
    public void moveLeader(String topic, int partition, int nodeId) {
        api.await("POST", "move-leader", Map.of("topic", topic, "partition", partition, "nodeId", nodeId));
    }

    /** Splits the network between these brokers and all others. Clients can still reach every broker. */
    public void partition(int... nodeIds) {
        api.call("POST", "partition", Map.of("sides", List.of(nodeIds)));
    }

    /** Ends the network partition. */
    public void heal() {
        api.call("POST", "heal", null);
    }

    /** Describes recent and pending requests, the possible causes, and the broker's warnings. It never throws. */
    public String report() {
        return report(false);
    }

    String report(boolean newCausesOnly) {
        try {
            String path = newCausesOnly ? "report?newCausesOnly=true" : "report";
            String requests = Json.string(api.call("GET", path, null), "report");
            String log = api.process().log();
            return log.isEmpty() ? requests : requests + "\nBroker log:\n" + log;
        } catch (OdradekException error) {
            return error.getMessage();
        }
    }

    /** Stops the broker and discards its data. */
    @Override
    public void close() {
        api.process().stop();
    }

    @Override
    public String toString() {
        return "Kafka broker " + bootstrapServers();
    }

    static void warn(String warning) {
        System.err.println("odradek: " + warning);
    }

    private String recordsPath(String topic) {
        return Api.query("records/" + Api.encode(topic), "schema", usesSchemas);
    }

    private List<StoredRecord> read(String path) {
        JsonElement response = api.await("GET", path, null);
        String warning = Json.string(response, "warning");
        if (warning != null) {
            warn(warning);
        }
        return Json.list(response, "items", StoredRecord::new);
    }

    private String serviceUrl(String field, String service, String option) {
        String url = Json.string(api.process().addresses(), field);
        if (url == null) {
            throw new OdradekException(service + " is not running: start the broker with the option " + option);
        }
        return url;
    }
}
