package odradek.connect;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.HeaderConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** A transform, a predicate or a converter. Each call takes a batch, and returns a result or an exception for each item. */
final class StageInstance extends Instance {
  private volatile Object plugin;

  StageInstance(Channel channel, Channel.Call creation) {
    super(channel, creation);
  }

  @Override
  void handle(Channel.Call call, Input in, Output out) throws Exception {
    if (call.method().equals("start")) start(call.text("converts"));
    else if (call.<Boolean>arg("isNewBatch")) sent.opaqueObjects.clear();
    while (in.hasMore()) {
      switch (call.method()) {
        case "apply" -> this.<SinkRecord>apply(in, out);
        case "test" -> this.<SinkRecord>test(in, out);
        case "fromConnectData" -> fromConnectData(in, out);
        case "toConnectData" -> toConnectData(in, out);
        case "fromConnectHeader" -> fromConnectHeaders(in, out);
        case "toConnectHeader" -> toConnectHeaders(in, out);
        default -> throw call.unknown();
      }
    }
  }

  @Override
  void stop() throws Exception {
    if (plugin instanceof AutoCloseable closeable) closeable.close();
  }

  private void start(String converts) throws Exception {
    plugin = instantiate(Object.class);
    if (converts == null || converts.equals("header")) ((Configurable) plugin).configure(config);
    else ((Converter) plugin).configure(config, converts.equals("key"));
    if (plugin instanceof Monitorable monitorable) monitorable.withPluginMetrics(pluginMetrics());
  }

  /** The type argument is erased, so the same code serves source and sink records. */
  private <R extends ConnectRecord<R>> void apply(Input in, Output out) {
    R record = Json.cast(in.bool() ? in.sinkRecord() : in.sourceRecord());
    attempt(in, out, () -> Json.<Transformation<R>>cast(plugin).apply(record), result -> {
      out.bool(result != null);
      if (result != null) out.record(result);
    });
  }

  private <R extends ConnectRecord<R>> void test(Input in, Output out) {
    R record = Json.cast(in.bool() ? in.sinkRecord() : in.sourceRecord());
    attempt(in, out, () -> Json.<Predicate<R>>cast(plugin).test(record), out::bool);
  }

  private void fromConnectData(Input in, Output out) {
    String topic = in.topic();
    RecordHeaders headers = in.rawHeaders();
    SchemaAndValue data = in.data();
    attempt(in, out, () -> ((Converter) plugin).fromConnectData(topic, headers, data.schema(), data.value()), bytes -> {
      out.bytes(bytes);
      out.rawHeaders(headers);
    });
  }

  private void toConnectData(Input in, Output out) {
    String topic = in.topic();
    RecordHeaders headers = in.rawHeaders();
    byte[] bytes = in.bytes();
    attempt(in, out, () -> Objects.requireNonNull(((Converter) plugin).toConnectData(topic, headers, bytes)), data -> {
      out.data(data.schema(), data.value());
      out.rawHeaders(headers);
    });
  }

  private void fromConnectHeaders(Input in, Output out) {
    String topic = in.topic();
    ConnectHeaders headers = in.headers();
    attempt(in, out, () -> {
      var raw = new RecordHeaders();
      for (Header it : headers) {
        raw.add(it.key(), ((HeaderConverter) plugin).fromConnectHeader(topic, it.key(), it.schema(), it.value()));
      }
      return raw;
    }, out::rawHeaders);
  }

  private void toConnectHeaders(Input in, Output out) {
    String topic = in.topic();
    RecordHeaders raw = in.rawHeaders();
    attempt(in, out, () -> {
      var headers = new ConnectHeaders();
      for (var it : raw) headers.add(it.key(), ((HeaderConverter) plugin).toConnectHeader(topic, it.key(), it.value()));
      return headers;
    }, out::headers);
  }

  /** An Error, such as a missing class, says nothing about the record. It fails the call, so that no record is skipped. */
  private static <T> void attempt(Input in, Output out, Callable<T> operation, Consumer<T> write) {
    T result;
    try {
      in.check();
      result = operation.call();
    } catch (Exception error) {
      out.bool(false);
      out.json(Errors.describe(error));
      return;
    }
    out.bool(true);
    write.accept(result);
  }
}
