package odradek.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;

/**
 * Unpacks Node and the broker from the jar of this platform into the user's cache directory, once per release.
 *
 * <p>A file lock lets one of several JVMs do the work. Each file appears by an atomic rename and is checked at every
 * startup, which repairs a cache that an interrupted JVM or a cleaning tool has left incomplete.
 */
final class BundledRuntime {
    private static final String OS = System.getProperty("os.name").toLowerCase(Locale.ROOT);
    private static final boolean IS_WINDOWS = OS.startsWith("windows");
    private static final String NODE = IS_WINDOWS ? "node.exe" : "node";

    private BundledRuntime() {
    }

    /** Returns the command that runs {@code odradek}. It is synchronized, because a file lock belongs to the JVM. */
    static synchronized List<String> command() {
        String executable = variable("ODRADEK_EXECUTABLE");
        if (executable != null) {
            return List.of(executable);
        }
        try (InputStream index = open("index.txt")) {
            // The first line names the directory. Each other line has the size and the path of a file.
            List<String> lines = new String(index.readAllBytes(), UTF_8).lines().toList();
            Path directory = cacheDirectory().resolve(lines.get(0)).toAbsolutePath();
            unpack(lines.subList(1, lines.size()), directory);
            return List.of(directory.resolve(NODE).toString(), directory.resolve("app/bin/odradek.js").toString());
        } catch (IOException error) {
            throw new OdradekException(
                "cannot unpack the broker (" + error + "): set ODRADEK_CACHE to a writable directory", error);
        }
    }

    private static void unpack(List<String> lines, Path directory) throws IOException {
        if (lines.stream().allMatch(line -> isComplete(line, directory))) {
            return;
        }
        Files.createDirectories(directory);
        try (FileChannel lockFile = FileChannel.open(directory.resolve("lock"), CREATE, WRITE)) {
            // Closing the channel releases the lock.
            lockFile.lock();
            for (String line : lines) {
                if (!isComplete(line, directory)) {
                    unpackFile(line.split(" ", 2)[1], directory);
                }
            }
        }
    }

    private static boolean isComplete(String line, Path directory) {
        String[] sizeAndPath = line.split(" ", 2);
        var file = directory.resolve(sizeAndPath[1]).toFile();
        boolean hasMode = !sizeAndPath[1].equals(NODE) || file.canExecute();
        return file.isFile() && file.length() == Long.parseLong(sizeAndPath[0]) && hasMode;
    }

    private static void unpackFile(String name, Path directory) throws IOException {
        Path temporary = directory.resolve("partial");
        Files.deleteIfExists(temporary);
        try (InputStream content = open(name); FileChannel file = FileChannel.open(temporary, CREATE, WRITE)) {
            content.transferTo(Channels.newOutputStream(file));
            file.force(false);
        }
        if (name.equals(NODE) && !temporary.toFile().setExecutable(true, false)) {
            throw new IOException("cannot make " + temporary + " executable");
        }
        Path path = directory.resolve(name);
        Files.createDirectories(path.getParent());
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
    }

    private static InputStream open(String name) {
        InputStream content = BundledRuntime.class.getResourceAsStream("/odradek/runtime/" + platform() + "/" + name);
        if (content == null && name.equals(NODE)) {
            throw new OdradekException("the class path has no Node for this platform: add odradek-node-" + platform()
                + ", in the version that the POM of odradek-junit names");
        }
        if (content == null) {
            throw new OdradekException("the class path has no broker for this platform: add odradek-junit-VERSION-"
                + platform() + ".jar, or set ODRADEK_EXECUTABLE to the odradek command");
        }
        return content;
    }

    private static String platform() {
        String cpu = System.getProperty("os.arch").replaceAll("amd64|x86_64", "x64").replace("aarch64", "arm64");
        return (IS_WINDOWS ? "windows" : OS.startsWith("mac") ? "macos" : OS) + "-" + cpu;
    }

    /** Returns the same directory as the single executable uses (config/release/launcher/unpack.js). */
    private static Path cacheDirectory() {
        String own = variable("ODRADEK_CACHE");
        if (own != null) {
            return Path.of(own);
        }
        String base = variable(IS_WINDOWS ? "LOCALAPPDATA" : "XDG_CACHE_HOME");
        return base != null && Path.of(base).isAbsolute()
            ? Path.of(base, "odradek")
            : Path.of(System.getProperty("user.home"), ".cache", "odradek");
    }

    private static String variable(String name) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? null : value;
    }
}
