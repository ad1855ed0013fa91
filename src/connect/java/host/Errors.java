package odradek.connect;

import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.connect.errors.RetriableException;

/** Describes exceptions for java-error.ts. */
final class Errors {
  private static final int CAUSES_MAX = 10;
  private static final int FRAMES_MAX = 30;
  private static final int MESSAGE_LENGTH_MAX = 65_536;

  private Errors() {}

  /** Returns the exception and its causes. */
  static List<Object> describe(Throwable error) {
    List<Object> chain = new ArrayList<>();
    Throwable at = error instanceof InvocationTargetException ? error.getCause() : error;
    for (; at != null && chain.size() < CAUSES_MAX; at = at.getCause()) {
      String message = at.getMessage() == null || at instanceof Error ? at.toString() : at.getMessage();
      chain.add(Json.object(
          "className", at.getClass().getName(),
          "message", message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX)),
          "isRetriable", at instanceof RetriableException,
          "frames", frames(at.getStackTrace())));
    }
    return chain;
  }

  /** Returns the frames above the host's dispatch. */
  static List<String> frames(StackTraceElement[] stack) {
    return Arrays.stream(stack)
        .takeWhile(frame -> !frame.getClassName().equals(Channel.class.getName()) || !frame.getMethodName().equals("respond"))
        .limit(FRAMES_MAX)
        .map(StackTraceElement::toString)
        .toList();
  }
}
