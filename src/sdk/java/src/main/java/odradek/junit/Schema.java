package odradek.junit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Map;

/** A schema for the keys or values of a {@link Topic}. It requires the schema registry. */
public final class Schema {
    private final JsonObject body = new JsonObject();
    private final JsonArray references = new JsonArray();

    private Schema(String type, String definition) {
        body.addProperty("type", type);
        body.addProperty("schema", definition);
        body.add("references", references);
    }

    public static Schema avro(String definition) {
        return new Schema("AVRO", definition);
    }

    public static Schema json(String definition) {
        return new Schema("JSON", definition);
    }

    public static Schema protobuf(String definition) {
        return new Schema("PROTOBUF", definition);
    }

    /** Selects a Protobuf message by its full name. The default is the first message. */
    public Schema message(String name) {
        body.addProperty("message", name);
        return this;
    }

    /** Reads a nullable Avro field as its plain value, and not as a map that names its type. */
    public Schema natural() {
        body.addProperty("view", "natural");
        return this;
    }

    /** Adds a reference to a registered schema. */
    public Schema reference(String name, String subject, int version) {
        references.add(Json.GSON.toJsonTree(Map.of("name", name, "subject", subject, "version", version)));
        return this;
    }

    JsonObject body() {
        return body;
    }
}
