package odradek.junit;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Describes a fault: which requests it selects, and what happens to them.
 *
 * <pre>{@code
 * kafka.faults().add(Fault.on("Produce").topic("orders").error("NOT_LEADER_OR_FOLLOWER").times(2));
 * }</pre>
 */
public final class Fault {
    /** The part of a response that carries an error. */
    public enum Level { RESPONSE, GROUP, TRANSACTION, TOPIC, PARTITION, ITEM }

    /** The requests to the schema registry that a fault selects. {@code READ} is a lookup by subject or id. */
    public enum Registry { ANY, REGISTER, READ }

    private final Map<String, Object> body = new LinkedHashMap<>();

    private Fault() {
    }

    /** Begins a fault for the requests of one Kafka API, such as {@code Produce}. */
    public static Fault on(String api) {
        return new Fault().with("api", api);
    }

    /** Begins a fault for the requests of all APIs. */
    public static Fault onAnyRequest() {
        return new Fault();
    }

    /** Begins a fault for requests to the built-in schema registry. It needs {@link #status} or {@link #delay}. */
    public static Fault onRegistry(Registry requests) {
        return new Fault().with("registry", requests.name().toLowerCase(Locale.ROOT));
    }

    /** Begins an event that happens at once, such as {@code Fault.now().group("billing").evict()}. */
    public static Fault now() {
        return new Fault();
    }

    /** Delays every write, fsync and read of a single broker. */
    public static Fault slowDisk(Duration delay) {
        return new Fault().with("disk", "slow").delay(delay);
    }

    /** Fails writes with ENOSPC, which stops a single broker. */
    public static Fault fullDisk() {
        return new Fault().with("disk", "full");
    }

    /** Fails disk operations with EIO, which stops a single broker. */
    public static Fault failingDisk() {
        return new Fault().with("disk", "failing");
    }

    /** Fails the requests of tiered storage to its object store, as in an outage. */
    public static Fault downTier() {
        return new Fault().with("tier", "down");
    }

    /** Fails the requests of tiered storage to its object store permanently, as with a revoked key. */
    public static Fault deniedTier() {
        return new Fault().with("tier", "denied");
    }

    /** Delays every request of tiered storage to its object store. */
    public static Fault slowTier(Duration delay) {
        return new Fault().with("tier", "slow").delay(delay);
    }

    /** Selects requests with this API version. */
    public Fault version(int version) {
        return with("version", version);
    }

    /** Selects requests to this broker. */
    public Fault broker(int nodeId) {
        return with("broker", nodeId);
    }

    /** Selects requests that contain this topic. */
    public Fault topic(String topic) {
        return with("topic", topic);
    }

    /** Selects requests that contain this partition. */
    public Fault partition(int partition) {
        return with("partition", partition);
    }

    /** Selects requests that contain this group id. */
    public Fault group(String groupId) {
        return with("group", groupId);
    }

    /** Selects requests that contain this transactional id. */
    public Fault transactionalId(String id) {
        return with("transactionalId", id);
    }

    /** Selects requests with this client id. */
    public Fault clientId(String id) {
        return with("clientId", id);
    }

    /** Selects requests to the schema registry that name this subject. */
    public Fault subject(String subject) {
        return with("subject", subject);
    }

    /** Selects a Fetch or ShareFetch only if its response contains records. */
    public Fault hasRecords() {
        return with("hasRecords", true);
    }

    /** Begins the fault with this matching request, counted from 1. */
    public Fault nth(int position) {
        return with("nth", position);
    }

    /**
     * Ends the fault after this many requests. The default is 1 with {@link #nth} or an event, and otherwise unlimited.
     */
    public Fault times(int count) {
        return with("times", count);
    }

    /** Affects each selected request with this probability. */
    public Fault probability(double probability) {
        return with("probability", probability);
    }

    /** Sets the random seed for {@link #probability}. The default is 1. */
    public Fault seed(int seed) {
        return with("seed", seed);
    }

    /** Returns a Kafka error, such as {@code NOT_LEADER_OR_FOLLOWER}. */
    public Fault error(String name) {
        return with("error", name);
    }

    /** Makes the schema registry return this HTTP status, from 400 to 599. */
    public Fault status(int status) {
        return with("status", status);
    }

    /** Overrides where the response carries the error. */
    public Fault level(Level level) {
        return with("level", level.name().toLowerCase(Locale.ROOT));
    }

    /** Delays the response. */
    public Fault delay(Duration delay) {
        return with("delayMs", delay.toMillis());
    }

    /** Closes the connection instead of responding. */
    public Fault closeConnection() {
        return with("connection", "close");
    }

    /** Closes the connection in the middle of the response. */
    public Fault cutConnection() {
        return with("connection", "cut");
    }

    /** Keeps the connection open, but never responds again. */
    public Fault silenceConnection() {
        return with("connection", "silent");
    }

    /** Removes a member from its group, as a session timeout does: the sender of the request, if there is one. */
    public Fault evict() {
        return with("event", "evict");
    }

    /** Starts a rebalance of the group. */
    public Fault rebalance() {
        return with("event", "rebalance");
    }

    /** Moves the coordinator of the group or transactional id to another broker. A single broker reloads it. */
    public Fault moveCoordinator() {
        return with("event", "moveCoordinator");
    }

    /** Makes the broker skip the request, or handle it after the event. */
    public Fault beforeRequest() {
        return with("when", "before");
    }

    /**
     * Makes the broker execute the request, although the client does not learn that it succeeded. An event follows it.
     */
    public Fault afterRequest() {
        return with("when", "after");
    }

    Map<String, Object> body() {
        return body;
    }

    private Fault with(String field, Object value) {
        body.put(field, value);
        return this;
    }
}
