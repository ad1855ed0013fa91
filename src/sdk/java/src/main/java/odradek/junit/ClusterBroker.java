package odradek.junit;

/** One broker of a cluster. */
public final class ClusterBroker {
    private final Api api;
    private final String path;

    ClusterBroker(Api api, int nodeId) {
        this.api = api;
        this.path = "brokers/" + nodeId;
    }

    /** Stops the broker immediately, like SIGKILL. The controller elects new leaders about 3 s later. */
    public void kill() {
        api.call("POST", path + "/kill", null);
    }

    /** Performs a controlled shutdown. */
    public void stop() {
        api.call("POST", path + "/stop", null);
    }

    /** Starts the broker again with its data and address. A running broker is stopped first. */
    public void restart() {
        api.call("POST", path + "/restart", null);
    }
}
