package odradek.junit;

import java.util.List;

/**
 * A request that a client has sent. {@code errors} has the names of the errors in the response. {@code acks},
 * {@code codec} and {@code recordCount} are null except for Produce.
 */
public record SentRequest(
    String api,
    int version,
    String clientId,
    int broker,
    long timestamp,
    List<Partitions> topics,
    List<String> groups,
    String transactionalId,
    List<String> errors,
    Integer acks,
    String codec,
    Integer recordCount
) {
    public SentRequest {
        errors = errors == null ? List.of() : errors;
    }

    /** The partitions of one topic in a request. */
    public record Partitions(String topic, List<Integer> partitions) {
    }
}
