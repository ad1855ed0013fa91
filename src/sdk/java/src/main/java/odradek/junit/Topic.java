package odradek.junit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

/** A topic to create, as in {@code Topic.named("orders").partitions(3).records(NewRecord.of("coffee"))}. */
public final class Topic {
    private final JsonObject body = new JsonObject();
    private final JsonObject config = new JsonObject();
    private final JsonArray records = new JsonArray();

    private Topic(String name) {
        body.addProperty("name", name);
        body.add("config", config);
        body.add("records", records);
    }

    public static Topic named(String name) {
        return new Topic(name);
    }

    public Topic partitions(int count) {
        body.addProperty("partitions", count);
        return this;
    }

    /** Sets a topic config, such as {@code cleanup.policy}. */
    public Topic config(String key, Object value) {
        config.addProperty(key, value.toString());
        return this;
    }

    /** Adds seed records. */
    public Topic records(NewRecord... seeds) {
        for (NewRecord record : seeds) {
            records.add(record.body());
        }
        return this;
    }

    /** Registers a schema under the subject {@code <topic>-key}, and encodes keys with it. */
    public Topic keySchema(Schema schema) {
        body.add("keySchema", schema.body());
        return this;
    }

    /** Registers a schema under the subject {@code <topic>-value}, and encodes values with it. */
    public Topic valueSchema(Schema schema) {
        body.add("valueSchema", schema.body());
        return this;
    }

    /**
     * Returns the option with which the broker creates the topic itself, which is faster than the HTTP API and needs no
     * credentials. Returns null if the topic has more than a name and a partition count.
     */
    String argument() {
        if (!config.isEmpty() || !records.isEmpty() || body.has("keySchema") || body.has("valueSchema")) {
            return null;
        }
        String partitions = Json.string(body, "partitions");
        return "--topic=" + Json.string(body, "name") + (partitions == null ? "" : ":" + partitions);
    }

    JsonObject body() {
        return body;
    }
}
