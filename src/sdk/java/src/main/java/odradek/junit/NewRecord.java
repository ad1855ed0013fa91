package odradek.junit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/** A record to write, as in {@code NewRecord.of(Map.of("total", 3)).key("1").header("source", "shop")}. */
public final class NewRecord {
    private final JsonObject body = new JsonObject();
    private final JsonObject headers = new JsonObject();

    private NewRecord() {
        body.add("headers", headers);
    }

    /**
     * Begins a record. A {@code String} is written as UTF-8, a {@code byte[]} unchanged, and null as a tombstone. A
     * map, a list or another object is written as JSON, or encoded with the topic's schema.
     */
    public static NewRecord of(Object value) {
        return new NewRecord().data("value", value);
    }

    /** Sets the key: a {@code String}, a {@code byte[]}, or any value if the topic has a key schema. */
    public NewRecord key(Object key) {
        return data("key", key);
    }

    /** Adds a header. A name may occur more than once. */
    public NewRecord header(String name, String value) {
        valuesOf(name).add(value);
        return this;
    }

    /** Adds a binary header. */
    public NewRecord header(String name, byte[] value) {
        valuesOf(name).add(Json.GSON.toJsonTree(value == null ? null : Map.of("base64", base64(value))));
        return this;
    }

    /** Sets the partition. By default, the key selects it as in the Java client. */
    public NewRecord partition(int partition) {
        body.addProperty("partition", partition);
        return this;
    }

    /** Sets the timestamp. The default is the broker's current time. */
    public NewRecord timestamp(Instant time) {
        body.addProperty("timestamp", time.toEpochMilli());
        return this;
    }

    JsonObject body() {
        return body;
    }

    private NewRecord data(String name, Object data) {
        body.remove(name);
        body.remove(name + "Base64");
        if (data instanceof byte[] bytes) {
            body.addProperty(name + "Base64", base64(bytes));
        } else {
            body.add(name, Json.GSON.toJsonTree(data));
        }
        return this;
    }

    private JsonArray valuesOf(String header) {
        return headers.asMap().computeIfAbsent(header, name -> new JsonArray()).getAsJsonArray();
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
