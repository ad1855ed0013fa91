package odradek.connect;

import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkConnectorContext;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** A running connector and its context. */
final class ConnectorInstance extends Instance implements SourceConnectorContext, SinkConnectorContext {
  private volatile Connector connector;

  ConnectorInstance(Channel channel, Channel.Call creation) {
    super(channel, creation);
  }

  @Override
  void handle(Channel.Call call, Input in, Output out) throws Exception {
    switch (call.method()) {
      case "start" -> {
        connector = instantiate(Connector.class);
        connector.initialize(this);
        connector.start(config);
      }
      case "taskConfigs" -> out.json(Json.object(
          "taskClass", connector.taskClass().getName(), "configs", connector.taskConfigs(call.<Long>arg("maxTasks").intValue())));
      default -> throw call.unknown();
    }
  }

  @Override
  void stop() {
    if (connector != null) connector.stop();
  }

  @Override
  public void requestTaskReconfiguration() {
    tell("reconfigure", null);
  }

  @Override
  public void raiseError(Exception error) {
    tell("raiseError", Errors.describe(error));
  }

  @Override
  public OffsetStorageReader offsetStorageReader() {
    return new OffsetReader(this);
  }
}
