package odradek.junit;

/** The broker failed to start, has exited, or rejected a call. The message names the cause. */
public class OdradekException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OdradekException(String message) {
        super(message);
    }

    OdradekException(String message, Throwable cause) {
        super(message, cause);
    }
}
