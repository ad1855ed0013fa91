package odradek.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Reads a log on a thread of its own, and keeps its last lines. */
final class LogTail {
    private static final int LINES_MAX = 50;
    private static final int END_MS_MAX = 5000;

    private final Deque<String> lines = new ArrayDeque<>();
    private final Thread thread;

    LogTail(BufferedReader reader, Consumer<String> listener) {
        thread = new Thread(() -> read(reader, listener), "odradek-log");
        thread.setDaemon(true);
        thread.start();
    }

    synchronized String text() {
        return String.join("\n", lines);
    }

    /** Waits until the listener has the last line of a log that has ended, unless the listener blocks. */
    void awaitEnd() throws InterruptedException {
        if (Thread.currentThread() != thread) {
            thread.join(END_MS_MAX);
        }
    }

    /** The reader stays open if the listener throws, because a hosted broker would end with it. */
    private void read(BufferedReader reader, Consumer<String> listener) {
        try {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                add(line);
                listener.accept(line);
            }
        } catch (IOException closed) {
            // The broker has been stopped.
        }
    }

    private synchronized void add(String line) {
        lines.addLast(line);
        if (lines.size() > LINES_MAX) {
            lines.removeFirst();
        }
    }
}
