package odradek.junit;

/** A fault that {@link Faults#add} has added. */
public final class ActiveFault {
    private final Api api;
    private final String path;

    ActiveFault(Api api, String id) {
        this.api = api;
        this.path = "faults/" + id;
    }

    /** Returns the number of requests that the fault has affected. */
    public int hits() {
        return api.call("GET", path, null).getAsJsonObject().get("hits").getAsInt();
    }

    /** Waits until the fault has affected this many requests. A timeout lists what clients sent instead. */
    public void awaitHits(int count) {
        api.await("GET", path + "?hits=" + count, null);
    }

    public void remove() {
        api.call("DELETE", path, null);
    }
}
