package odradek.connect;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Reads source offsets from the worker's store. */
record OffsetReader(Instance instance) implements OffsetStorageReader {
  @Override
  public <T> Map<String, Object> offset(Map<String, T> partition) {
    return offsets(Collections.singletonList(partition)).get(partition);
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(Collection<Map<String, T>> partitions) {
    var json = new Json();
    List<String> keys = partitions.stream().map(it -> new String(json.flat(it), StandardCharsets.UTF_8)).toList();
    Iterator<String> stored = instance.<List<String>>ask("offsets", keys).iterator();
    Map<Map<String, T>, Map<String, Object>> offsets = new HashMap<>();
    for (Map<String, T> partition : partitions) offsets.put(partition, Json.parse(stored.next()));
    return offsets;
  }
}
