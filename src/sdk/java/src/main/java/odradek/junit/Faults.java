package odradek.junit;

/** Fault injection. Faults never affect the calls of {@link TestBroker}. */
public final class Faults {
    private final Api api;

    Faults(Api api) {
        this.api = api;
    }

    /**
     * Adds a fault, which applies immediately.
     *
     * @throws OdradekException if the fault is invalid. For a misspelled name, the message suggests the nearest one.
     */
    public ActiveFault add(Fault fault) {
        return new ActiveFault(api, Json.string(api.call("POST", "faults", fault.body()), "id"));
    }

    /** Removes all faults. */
    public void clear() {
        api.call("DELETE", "faults", null);
    }
}
