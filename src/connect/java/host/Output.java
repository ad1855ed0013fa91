package odradek.connect;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

/** Writes a frame in the format of wire-format.ts. */
final class Output {
  private static final int BATCH_BYTES = 1 << 20;
  private static final int FRAME_BYTES_MAX = 128 << 20;
  private static final int SCHEMAS_MAX = 16_384;
  private static final long JAVASCRIPT_DATE_MAX_MS = 8_640_000_000_000_000L;

  /** The field count reveals a SchemaBuilder that has changed since it was sent. */
  private record Sent(int id, int fieldCount) {}

  /** What an instance has sent in earlier frames. */
  static final class History {
    final List<Object> opaqueObjects = new ArrayList<>();
    private final Map<Schema, Sent> sent = new HashMap<>();
    private int nextId;
  }

  private final History history;
  private ByteBuffer buffer = ByteBuffer.allocate(1024).position(Integer.BYTES);
  private String lastTopic;

  Output(History history) {
    this.history = history;
  }

  boolean isFull() {
    return buffer.position() >= BATCH_BYTES;
  }

  void writeFrame(OutputStream stream) throws IOException {
    stream.write(buffer.putInt(0, buffer.position() - Integer.BYTES).array(), 0, buffer.position());
  }

  void int8(int value) {
    room(1).put((byte) value);
  }

  void bool(boolean value) {
    int8(value ? 1 : 0);
  }

  void int32(int value) {
    room(4).putInt(value);
  }

  void number(Number value) {
    room(8).putDouble(value == null ? Double.NaN : value.doubleValue());
  }

  void bytes(byte[] value) {
    int32(value == null ? -1 : value.length);
    if (value != null) room(value.length).put(value);
  }

  void text(String value) {
    bytes(value == null ? null : value.getBytes(StandardCharsets.UTF_8));
  }

  void json(Object value) {
    bytes(new Json().serialize(value));
  }

  void record(ConnectRecord<?> record) {
    boolean isNewTopic = !Objects.equals(record.topic(), lastTopic);
    bool(isNewTopic);
    if (isNewTopic) text(record.topic());
    lastTopic = record.topic();
    number(record.kafkaPartition());
    number(record.timestamp());
    data(record.keySchema(), record.key());
    data(record.valueSchema(), record.value());
    headers(record.headers());
  }

  void headers(Headers headers) {
    int32(headers.size());
    for (Header header : headers) {
      text(header.key());
      data(header.schema(), header.value());
    }
  }

  void rawHeaders(RecordHeaders headers) {
    int32(headers.toArray().length);
    for (var header : headers) {
      text(header.key());
      bytes(header.value());
    }
  }

  void data(Schema schema, Object value) {
    if (history.nextId > SCHEMAS_MAX) {
      history.sent.clear();
      history.nextId = 0;
    }
    schema(schema);
    value(value);
  }

  private void schema(Schema schema) {
    if (schema == null) {
      int32(Tag.NO_SCHEMA);
      return;
    }
    int fieldCount = schema.type() == Schema.Type.STRUCT ? schema.fields().size() : 0;
    Sent sent = history.sent.get(schema);
    if (sent != null && sent.fieldCount() == fieldCount) int32(sent.id());
    else define(schema, new Sent(history.nextId++, fieldCount));
  }

  private void define(Schema schema, Sent sent) {
    Schema.Type type = schema.type();
    history.sent.put(schema, sent);
    int32(Tag.NEW_SCHEMA);
    int32(sent.id());
    text(type.getName());
    bool(schema.isOptional());
    text(schema.name());
    number(schema.version());
    text(schema.doc());
    value(schema.parameters());
    if (type == Schema.Type.MAP) schema(schema.keySchema());
    if (type == Schema.Type.MAP || type == Schema.Type.ARRAY) schema(schema.valueSchema());
    if (type == Schema.Type.STRUCT) {
      int32(sent.fieldCount());
      for (Field field : schema.fields()) {
        text(field.name());
        schema(field.schema());
      }
    }
    value(schema.defaultValue());
  }

  private void value(Object value) {
    if (value == null) tag(Tag.NULL);
    else if (value instanceof String it) string(it);
    else if (value instanceof Long it) tag(Tag.INT64).putLong(it);
    else if (value instanceof Integer it) tag(Tag.INT32).putInt(it);
    else if (value instanceof Boolean it) tag(it ? Tag.TRUE : Tag.FALSE);
    else if (value instanceof Double it) tag(Tag.FLOAT64).putDouble(it);
    else if (value instanceof Float it) tag(Tag.FLOAT32).putDouble(it);
    else if (value instanceof Short it) tag(Tag.INT16).putInt(it);
    else if (value instanceof Byte it) tag(Tag.INT8).putInt(it);
    else if (value instanceof Date it && fitsJavaScript(it)) tag(Tag.DATE).putDouble(it.getTime());
    else composite(value instanceof ByteBuffer it ? Utils.toArray(it.duplicate()) : value);
  }

  private void composite(Object value) {
    if (value instanceof Struct struct) {
      tag(Tag.STRUCT);
      schema(struct.schema());
      for (Field field : struct.schema().fields()) {
        value(field.schema().defaultValue() == null ? struct.get(field) : struct.getWithoutDefault(field.name()));
      }
    } else if (value instanceof byte[] bytes) {
      tag(Tag.BYTES);
      bytes(bytes);
    } else if (value instanceof BigDecimal decimal) {
      tag(Tag.DECIMAL);
      bytes(decimal.unscaledValue().toByteArray());
      int32(decimal.scale());
    } else if (value instanceof Collection<?> items) {
      tag(Tag.LIST).putInt(items.size());
      for (Object item : items) value(item);
    } else if (value instanceof Map<?, ?> map) {
      tag(Tag.MAP).putInt(map.size());
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        value(entry.getKey());
        value(entry.getValue());
      }
    } else {
      tag(Tag.OBJECT).putInt(OpaqueObjects.register(value, history.opaqueObjects));
      text(value.getClass().getName());
      text(String.valueOf(value.toString()));
    }
  }

  private void string(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    if (new String(utf8, StandardCharsets.UTF_8).equals(value)) {
      tag(Tag.UTF8);
      bytes(utf8);
    } else {
      tag(Tag.UTF16).putInt(2 * value.length());
      for (char unit : value.toCharArray()) room(2).putChar(Character.reverseBytes(unit));
    }
  }

  private static boolean fitsJavaScript(Date date) {
    return -JAVASCRIPT_DATE_MAX_MS <= date.getTime() && date.getTime() <= JAVASCRIPT_DATE_MAX_MS;
  }

  /** Writes a tag, and makes room for a number after it. */
  private ByteBuffer tag(Tag tag) {
    return room(9).put((byte) tag.ordinal());
  }

  private ByteBuffer room(int size) {
    if (buffer.remaining() >= size) return buffer;
    long needed = (long) buffer.position() + size;
    if (needed > FRAME_BYTES_MAX) throw new ConnectException("A record of a Java plug-in exceeds the limit of 128 MiB");
    buffer = ByteBuffer.allocate((int) Math.min(needed + buffer.capacity(), FRAME_BYTES_MAX)).put(buffer.flip());
    return buffer;
  }
}
