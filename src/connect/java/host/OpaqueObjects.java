package odradek.connect;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Values outside Connect's data model, which a connector can pass to its own transform or converter. The worker gets only
 * an id. The instance that has sent a value keeps it reachable until its next batch.
 */
final class OpaqueObjects {
  private static final Map<Integer, Entry> ENTRIES = new HashMap<>();
  private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();
  private static int lastId;

  /** Refers to a holder of the value, because the value itself may be a constant that is never collected. */
  private static final class Entry extends WeakReference<Object[]> {
    final int id = ++lastId;

    Entry(Object[] holder) {
      super(holder, COLLECTED);
    }
  }

  private OpaqueObjects() {}

  /** Returns an id that is valid until the owner is cleared. */
  static synchronized int register(Object value, List<Object> owner) {
    for (Object gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) ENTRIES.remove(((Entry) gone).id);
    Object[] holder = {value};
    owner.add(holder);
    var entry = new Entry(holder);
    ENTRIES.put(entry.id, entry);
    return entry.id;
  }

  static synchronized Object find(int id) {
    Object[] holder = ENTRIES.containsKey(id) ? ENTRIES.get(id).get() : null;
    if (holder == null) throw new IllegalStateException("A record refers to a Java object of an earlier batch");
    return holder[0];
  }
}
