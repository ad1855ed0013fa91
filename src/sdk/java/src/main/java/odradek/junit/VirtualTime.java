package odradek.junit;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** The broker's clock. When a call returns, retention, compaction and timeouts that became due have happened. */
public final class VirtualTime {
    private final Api api;

    VirtualTime(Api api) {
        this.api = api;
    }

    public Instant now() {
        return Instant.parse(Json.string(api.call("GET", "time", null), "now"));
    }

    /** Moves the clock forward. Group members keep their sessions. */
    public void advance(Duration by) {
        api.call("POST", "time", Map.of("advance", by.toMillis()));
    }

    /** Moves the clock forward, and removes the group members whose session timeout is shorter than that. */
    public void advanceAndExpireSessions(Duration by) {
        api.call("POST", "time", Map.of("advance", by.toMillis(), "expireSessions", true));
    }

    public void set(Instant to) {
        api.call("POST", "time", Map.of("set", to.toEpochMilli()));
    }

    /** Stops the clock. Only {@link #advance} and {@link #set} move a frozen clock. */
    public void freeze() {
        api.call("POST", "time", Map.of("frozen", true));
    }

    public void resume() {
        api.call("POST", "time", Map.of("frozen", false));
    }
}
