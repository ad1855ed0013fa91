package odradek.junit;

import com.google.gson.JsonElement;

/** A broker in a host, or in a process of its own. */
interface RunningBroker {
    /** Returns the object that {@code odradek start --json} prints. */
    JsonElement addresses();

    /** Returns the last warnings and errors that the broker has logged. */
    String log();

    /** Ends the broker, and returns when its ports are free. A second call does nothing. */
    void stop();
}
