package odradek.junit;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A classic, consumer or share group. A {@link WaitException} has the reason why the group is behind. */
public final class Group {
    /** A member, with its assigned partitions by topic. */
    public record Member(String memberId, String clientId, Map<String, List<Integer>> assignment) {
    }

    /** A committed offset, which is the next one to read, and the last stable offset of its partition. */
    public record Offset(String topic, int partition, long offset, long end) {
    }

    private final Api api;
    private final String path;

    Group(Api api, String groupId) {
        this.api = api;
        this.path = "groups/" + Api.encode(groupId);
    }

    /** Waits until the group has members and each is consuming, so that a new record will reach the group. */
    public List<Member> awaitReady() {
        return Json.list(api.await("GET", path + "?ready=true", null), "members", Member.class);
    }

    /** Waits until the group has exactly this many members and each is consuming. */
    public List<Member> awaitReady(int members) {
        return Json.list(api.await("GET", path + "?members=" + members, null), "members", Member.class);
    }

    /** Waits until the group has committed the end offset of each of its partitions. */
    public void awaitCaughtUp() {
        api.await("GET", path + "?caughtUp=true", null);
    }

    /** Returns the committed offsets. */
    public List<Offset> offsets() {
        return Json.list(api.await("GET", path, null), "offsets", Offset.class);
    }

    /** Waits until all members have left, and resets the offsets in the topics (default: all that it has read). */
    public void resetToEarliest(String... topics) {
        reset("earliest", topics);
    }

    /** Like {@link #resetToEarliest}, but to the end offsets. */
    public void resetToLatest(String... topics) {
        reset("latest", topics);
    }

    /** Like {@link #resetToEarliest}, but to the first records at or after a time. */
    public void resetTo(Instant time, String... topics) {
        reset(time.toEpochMilli(), topics);
    }

    private void reset(Object to, String[] topics) {
        api.await("POST", path + "/reset", topics.length == 0 ? Map.of("to", to) : Map.of("to", to, "topics", topics));
    }
}
