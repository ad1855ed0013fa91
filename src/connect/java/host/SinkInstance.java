package odradek.connect;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.IllegalWorkerStateException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.sink.SinkTaskContext;

/** A sink task and its context, which any thread may call. */
final class SinkInstance extends Instance implements SinkTaskContext {
  private final Set<TopicPartition> assigned = ConcurrentHashMap.newKeySet();
  private volatile SinkTask task;
  private volatile boolean hasReporter;

  SinkInstance(Channel channel, Channel.Call creation) {
    super(channel, creation);
  }

  @Override
  void handle(Channel.Call call, Input in, Output out) throws Exception {
    switch (call.method()) {
      case "start" -> {
        hasReporter = call.<Boolean>arg("hasReporter");
        task = instantiate(SinkTask.class);
        task.initialize(this);
        task.start(config);
      }
      case "open" -> {
        assigned.addAll(offsetsOf(call).keySet());
        task.open(offsetsOf(call).keySet());
      }
      case "revoke" -> revoke(offsetsOf(call).keySet());
      case "put" -> {
        List<SinkRecord> records = new ArrayList<>();
        while (in.hasMore()) records.add(in.sinkRecord());
        in.check();
        task.put(records);
      }
      case "preCommit" -> {
        Map<TopicPartition, OffsetAndMetadata> offsets = task.preCommit(offsetsOf(call));
        List<Object> flushed = new ArrayList<>();
        if (offsets != null) offsets.forEach((partition, next) -> flushed.add(describe(partition, next.offset())));
        out.json(flushed);
      }
      default -> throw call.unknown();
    }
  }

  @Override
  void stop() {
    try {
      if (!assigned.isEmpty()) revoke(assignment());
    } finally {
      if (task != null) task.stop();
    }
  }

  @Override
  public Map<String, String> configs() {
    return config;
  }

  @Override
  public void offset(Map<TopicPartition, Long> offsets) {
    offsets.forEach((partition, offset) -> {
      if (offset != null) offset(partition, offset);
    });
  }

  @Override
  public void offset(TopicPartition partition, long offset) {
    if (offset < 0) throw new IllegalArgumentException("Cannot seek to the negative offset " + offset + " of " + partition);
    tell("seek", describe(partition, offset));
  }

  @Override
  public void timeout(long timeoutMs) {
    tell("timeout", timeoutMs);
  }

  @Override
  public Set<TopicPartition> assignment() {
    return new HashSet<>(assigned);
  }

  @Override
  public void pause(TopicPartition... partitions) {
    changeFlow("pause", Arrays.asList(partitions));
  }

  @Override
  public void resume(TopicPartition... partitions) {
    changeFlow("resume", Arrays.asList(partitions));
  }

  @Override
  public void requestCommit() {
    tell("requestCommit", null);
  }

  @Override
  public ErrantRecordReporter errantRecordReporter() {
    if (!hasReporter) return null;
    return (record, error) -> {
      var partition = new TopicPartition(record.originalTopic(), record.originalKafkaPartition());
      ask("report", Json.object("origin", describe(partition, record.originalKafkaOffset()), "error", Errors.describe(error)));
      return CompletableFuture.completedFuture(null);
    };
  }

  private void revoke(Set<TopicPartition> partitions) {
    try {
      task.close(new HashSet<>(partitions));
    } finally {
      assigned.removeAll(partitions);
    }
  }

  private void changeFlow(String method, List<TopicPartition> partitions) {
    if (!assigned.containsAll(partitions)) {
      throw new IllegalWorkerStateException("SinkTasks may not " + method + " partitions that are not assigned to them.");
    }
    tell(method, partitions.stream().map(partition -> describe(partition, 0)).toList());
  }

  private static Object describe(TopicPartition partition, long offset) {
    return Json.object("topic", partition.topic(), "partition", partition.partition(), "offset", offset);
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsetsOf(Channel.Call call) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (Map<String, Object> it : call.<List<Map<String, Object>>>arg("partitions")) {
      var partition = new TopicPartition((String) it.get("topic"), ((Long) it.get("partition")).intValue());
      offsets.put(partition, new OffsetAndMetadata((Long) it.getOrDefault("offset", 0L)));
    }
    return offsets;
  }
}
