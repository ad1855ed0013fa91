package odradek.connect;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;

/**
 * JSON for arguments and source offsets, with the bytes and number types of Kafka's schemaless JsonConverter. It uses only
 * Jackson's streaming API, because loading an ObjectMapper takes longer than the rest of the host's startup.
 */
final class Json {
  private static final JsonFactory FACTORY = new JsonFactory().setRootValueSeparator(null);

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private JsonGenerator generator;

  @SuppressWarnings("unchecked")
  static <T> T cast(Object value) {
    return (T) value;
  }

  static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int at = 0; at < namesAndValues.length; at += 2) object.put((String) namesAndValues[at], namesAndValues[at + 1]);
    return object;
  }

  static <T> T parse(String text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      parser.nextToken();
      return cast(read(parser));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  /** Serializes a source partition or offset. */
  byte[] flat(Map<String, ?> map) {
    if (map == null) return serialize(null);
    for (Map.Entry<String, ?> entry : map.entrySet()) {
      Object value = entry.getValue();
      Schema.Type type = value == null ? Schema.Type.STRING : ConnectSchema.schemaType(value.getClass());
      if (type != null && type.isPrimitive()) continue;
      throw new DataException("Offsets may only contain primitive types as values, but field " + entry.getKey()
          + " contains " + (type == null ? value.getClass() : type));
    }
    return serialize(map);
  }

  byte[] serialize(Object value) {
    try {
      if (generator == null) generator = FACTORY.createGenerator(bytes);
      bytes.reset();
      write(value);
      generator.flush();
      return bytes.toByteArray();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private void write(Object value) throws IOException {
    if (value instanceof Long number) {
      generator.writeNumber(number.longValue());
    } else if (value instanceof Map<?, ?> map) {
      generator.writeStartObject();
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        generator.writeFieldName((String) entry.getKey());
        write(entry.getValue());
      }
      generator.writeEndObject();
    } else if (value instanceof Collection<?> items) {
      generator.writeStartArray();
      for (Object item : items) write(item);
      generator.writeEndArray();
    } else {
      generator.writeObject(value instanceof ByteBuffer buffer ? buffer.array() : value);
    }
  }

  private static Object read(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        Map<String, Object> object = new HashMap<>();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
          parser.nextToken();
          object.put(name, read(parser));
        }
        yield object;
      }
      case START_ARRAY -> {
        List<Object> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) items.add(read(parser));
        yield items;
      }
      case VALUE_STRING -> parser.getText();
      case VALUE_NUMBER_INT -> Long.valueOf(parser.getLongValue());
      case VALUE_NUMBER_FLOAT -> Double.valueOf(parser.getDoubleValue());
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      default -> null;
    };
  }
}
