package odradek.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The complete state of a broker or cluster, held in its memory until it stops. */
public final class Snapshot {
    private final Api api;
    private final String path;

    Snapshot(Api api, String id) {
        this.api = api;
        this.path = "snapshots/" + id;
    }

    /** Returns the broker to this state. Clients stay connected, and group members rejoin. */
    public void restore() {
        api.call("POST", path, null);
    }

    /** Writes the snapshot to a new or empty directory, which {@link EmbeddedOdradek#snapshot} can load. */
    public void save(Path directory) throws IOException {
        try (Stream<Path> existing = Files.list(Files.createDirectories(directory))) {
            if (existing.findAny().isPresent()) {
                throw new OdradekException("cannot save the snapshot: " + directory + " is not empty");
            }
        }
        for (String name : Json.list(api.call("GET", path, null), "files", file -> Json.string(file, "path"))) {
            Path file = directory.resolve(name);
            Files.createDirectories(file.getParent());
            Files.write(file, api.download("GET", Api.query(path + "/files", "path", name), null));
        }
    }

    /** Frees the snapshot. A broker keeps at most 100. */
    public void delete() {
        api.call("DELETE", path, null);
    }
}
