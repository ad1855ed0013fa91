package odradek.junit;

import java.util.LinkedHashMap;
import java.util.Map;

/** A connector in the broker's Connect worker, as in {@code kafka.connector("orders").apply(config).awaitReady()}. */
public final class Connector {
    private final Api api;
    private final Api connectApi;
    private final String path;

    Connector(Api api, Api connectApi, String name) {
        this.api = api;
        this.connectApi = connectApi;
        this.path = "connectors/" + Api.encode(name);
    }

    /**
     * Creates the connector, or replaces its config. Each value is converted to a string.
     *
     * @throws OdradekException if the config is invalid, with every reason
     */
    public Connector apply(Map<String, ?> config) {
        Map<String, String> body = new LinkedHashMap<>();
        config.forEach((key, value) -> body.put(key, value.toString()));
        connectApi.call("PUT", path + "/config", body);
        return this;
    }

    /** Waits until the connector and all its tasks are RUNNING. Throws at once if one of them has failed. */
    public void awaitReady() {
        api.await("GET", path + "?ready=true", null);
    }

    /** Deletes the connector. Its offsets are kept. */
    public void delete() {
        connectApi.call("DELETE", path, null);
    }
}
