package odradek.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A record that {@link TestBroker#records} has read. An absent key and the value of a tombstone are null. */
public final class StoredRecord {
    private final JsonObject item;

    StoredRecord(JsonElement item) {
        this.item = item.getAsJsonObject();
    }

    public String topic() {
        return item.get("topic").getAsString();
    }

    public int partition() {
        return item.get("partition").getAsInt();
    }

    public long offset() {
        return item.get("offset").getAsLong();
    }

    public Instant timestamp() {
        return Instant.ofEpochMilli(item.get("timestamp").getAsLong());
    }

    /** Returns the key as UTF-8 text, or as JSON if a schema has decoded it. */
    public String key() {
        return text("key");
    }

    /** Returns the value as UTF-8 text, or as JSON if a schema has decoded it. */
    public String value() {
        return text("value");
    }

    /**
     * Converts a JSON value to a class, field by field. In a {@code Map} or {@code List}, a number becomes a
     * {@code Long}, {@code BigInteger} or {@code BigDecimal}, and keeps every digit.
     */
    public <T> T valueAs(Class<T> type) {
        try {
            return Json.GSON.fromJson(value(), type);
        } catch (RuntimeException error) {
            String message = "cannot read " + this + " as " + type.getName() + ": " + error.getMessage();
            throw new OdradekException(message, error);
        }
    }

    /** Returns the key exactly as it is stored. */
    public byte[] keyBytes() {
        return decode(Json.string(item, "keyBase64"));
    }

    /** Returns the value exactly as it is stored. */
    public byte[] valueBytes() {
        return decode(Json.string(item, "valueBase64"));
    }

    /** Returns the last value of a header as UTF-8 text, or null if the record has none. */
    public String header(String name) {
        List<byte[]> values = headers().get(name);
        return values == null ? null : utf8(values.get(values.size() - 1));
    }

    /** Returns all values of each header. */
    public Map<String, List<byte[]>> headers() {
        Map<String, List<byte[]>> headers = new LinkedHashMap<>();
        item.getAsJsonObject("headers").asMap().forEach((name, value) -> {
            List<JsonElement> values = value.isJsonArray() ? value.getAsJsonArray().asList() : List.of(value);
            headers.put(name, values.stream().map(StoredRecord::headerBytes).toList());
        });
        return headers;
    }

    @Override
    public String toString() {
        return topic() + "-" + partition() + "@" + offset() + " (key " + key() + ", value " + value() + ")";
    }

    private String text(String name) {
        boolean isDecoded = Json.string(item, name + "SchemaId") != null;
        return isDecoded ? item.get(name).toString() : utf8(decode(Json.string(item, name + "Base64")));
    }

    private static byte[] headerBytes(JsonElement value) {
        if (value.isJsonNull()) {
            return null;
        }
        return value.isJsonObject() ? decode(Json.string(value, "base64")) : value.getAsString().getBytes(UTF_8);
    }

    private static byte[] decode(String base64) {
        return base64 == null ? null : Base64.getDecoder().decode(base64);
    }

    private static String utf8(byte[] bytes) {
        return bytes == null ? null : new String(bytes, UTF_8);
    }
}
