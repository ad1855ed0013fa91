package odradek.junit;

import java.util.List;

/**
 * Where clients have lost records, or risk losing them. {@code gaps} has a sentence for each check that is incomplete,
 * because the audit's memory is bounded.
 */
public record AuditReport(
    List<Finding> losses,
    List<Finding> risks,
    List<Finding> accepted,
    List<String> gaps,
    long producedRecords,
    long fetchedRecords
) {
    /**
     * What one client did to one partition. {@code kind} names the rule, such as {@code sequenceReused}, and
     * {@code severity} is {@code loss} or {@code risk}. {@code group} is null if the finding concerns a producer, and
     * {@code offsets} is empty for records that never got an offset.
     */
    public record Finding(
        String kind,
        String severity,
        String clientId,
        String group,
        String topic,
        int partition,
        List<Offsets> offsets,
        long recordCount,
        String sentence,
        String fix
    ) {
    }

    /** An inclusive range of offsets. */
    public record Offsets(long first, long last) {
    }
}
