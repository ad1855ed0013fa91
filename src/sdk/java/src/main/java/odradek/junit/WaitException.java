package odradek.junit;

/** A wait timed out. The message says what the broker found instead, and names the possible causes. */
public final class WaitException extends OdradekException {
    private static final long serialVersionUID = 1L;

    WaitException(String message) {
        super(message);
    }
}
