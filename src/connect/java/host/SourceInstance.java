package odradek.connect;

import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.slf4j.LoggerFactory;

/** A source task and its context. */
final class SourceInstance extends Instance implements SourceTaskContext {
  private final Json json = new Json();
  /** The rest of a poll that did not fit in one frame. */
  private final Queue<SourceRecord> unsent = new ArrayDeque<>();
  /** The records that await commitRecord, in the order in which they were polled. */
  private final Queue<SourceRecord> uncommitted = new ConcurrentLinkedQueue<>();
  private volatile SourceTask task;
  private volatile long polledCount;
  /** The task's own commitRecord, or null. */
  private volatile Method commitRecord;

  SourceInstance(Channel channel, Channel.Call creation) {
    super(channel, creation);
  }

  @Override
  boolean isConcurrent(String method) {
    return method.startsWith("commit");
  }

  @Override
  void handle(Channel.Call call, Input in, Output out) throws Exception {
    switch (call.method()) {
      case "start" -> {
        task = instantiate(SourceTask.class);
        commitRecord = findCommitRecord(task.getClass());
        task.initialize(this);
        task.start(config);
        boolean hasCommit = task.getClass().getMethod("commit").getDeclaringClass() != SourceTask.class;
        out.json(Map.of("hasCommit", hasCommit, "hasCommitRecord", commitRecord != null));
      }
      case "poll" -> poll(out);
      case "commitRecord" -> {
        while (in.hasMore()) commitRecord(uncommitted.remove(), in.bool() ? metadata(in) : null);
      }
      case "commit" -> {
        // A blocked poll may have returned since the worker's flush, and the task could acknowledge its records too.
        if (call.<Long>arg("writtenCount") == polledCount) task.commit();
      }
      default -> throw call.unknown();
    }
  }

  @Override
  void stop() {
    if (task != null) task.stop();
  }

  @Override
  public Map<String, String> configs() {
    return config;
  }

  @Override
  public OffsetStorageReader offsetStorageReader() {
    return new OffsetReader(this);
  }

  private void poll(Output out) throws InterruptedException {
    sent.opaqueObjects.clear();
    if (unsent.isEmpty()) pollTask();
    SourceRecord previous = null;
    while (!unsent.isEmpty() && !out.isFull()) {
      SourceRecord record = unsent.remove();
      boolean isSamePartition = previous != null && Objects.equals(previous.sourcePartition(), record.sourcePartition());
      out.bool(true);
      out.record(record);
      out.bytes(isSamePartition ? null : json.flat(record.sourcePartition()));
      out.bytes(json.flat(record.sourceOffset()));
      if (commitRecord != null) uncommitted.add(record);
      previous = record;
    }
    out.bool(false);
    out.bool(!unsent.isEmpty());
  }

  private void pollTask() throws InterruptedException {
    try {
      List<SourceRecord> polled = task.poll();
      if (polled == null) return;
      polledCount += polled.size();
      unsent.addAll(polled);
    } catch (org.apache.kafka.common.errors.RetriableException error) {
      throw new RetriableException(error);
    }
    if (isClosed && !unsent.isEmpty()) {
      LoggerFactory.getLogger(className).warn("poll has returned {} records too late to be written", unsent.size());
    }
  }

  private static RecordMetadata metadata(Input in) {
    return new RecordMetadata(new TopicPartition(in.topic(), in.int32()), in.number(), 0, in.number(), in.int32(), in.int32());
  }

  private void commitRecord(SourceRecord record, RecordMetadata metadata) {
    try {
      if (commitRecord.getParameterCount() == 2) task.commitRecord(record, metadata);
      else commitRecord.invoke(task, record);
    } catch (Exception | LinkageError error) {
      // As in Kafka, the task continues, because the record is written.
      LoggerFactory.getLogger(className).error("commitRecord failed", error);
    }
  }

  /** Kafka 4.0 has removed the form without metadata, in which older connectors acknowledge their messages. */
  private static Method findCommitRecord(Class<?> type) {
    try {
      Method current = type.getMethod("commitRecord", SourceRecord.class, RecordMetadata.class);
      return current.getDeclaringClass() != SourceTask.class ? current : type.getMethod("commitRecord", SourceRecord.class);
    } catch (NoSuchMethodException absent) {
      return null;
    }
  }
}
