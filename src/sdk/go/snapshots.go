package odradektest

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
)

// Snapshot is the whole state of a broker or cluster at one moment. The broker keeps at most 100.
type Snapshot struct {
	kafka *Kafka
	path  string
}

// Snapshot takes a snapshot. Data is shared copy-on-write, so nothing is copied until it changes.
func (k *Kafka) Snapshot() Snapshot {
	k.t.Helper()
	var taken struct{ ID int }
	k.must(http.MethodPost, "snapshots", nil, nil, &taken)
	return Snapshot{kafka: k, path: fmt.Sprintf("snapshots/%d", taken.ID)}
}

// Restore returns the broker or cluster to a snapshot that was taken of it. Consumers rejoin their groups and resume at
// the restored offsets: wait for that with [Group.Ready].
func (k *Kafka) Restore(snapshot Snapshot) {
	k.t.Helper()
	if snapshot.kafka == nil || snapshot.kafka.Server != k.Server {
		k.t.Fatal("odradektest: the snapshot was not taken of this server: use Save and WithSnapshot")
	}
	k.must(http.MethodPost, snapshot.path, nil, nil, nil)
}

// Delete frees the snapshot.
func (s Snapshot) Delete() {
	s.kafka.t.Helper()
	s.kafka.must(http.MethodDelete, s.path, nil, nil, nil)
}

// Save writes the snapshot to a new or empty directory, for [WithSnapshot].
func (s Snapshot) Save(directory string) {
	s.kafka.t.Helper()
	if err := s.save(directory); err != nil {
		s.kafka.t.Fatalf("odradektest: cannot save the snapshot: %v", err)
	}
}

func (s Snapshot) save(directory string) error {
	if entries, _ := os.ReadDir(directory); len(entries) > 0 {
		return fmt.Errorf("%s is not empty", directory)
	}
	var contents struct{ Files []struct{ Path string } }
	if err := s.kafka.call(http.MethodGet, s.path, nil, nil, &contents); err != nil {
		return err
	}
	for _, file := range contents.Files {
		if err := s.download(file.Path, directory); err != nil {
			return err
		}
	}
	// Many projects ignore *.log, which would drop the records of a committed fixture.
	return os.WriteFile(filepath.Join(directory, ".gitignore"), []byte("!*\n"), 0o666)
}

func (s Snapshot) download(path, directory string) error {
	if !filepath.IsLocal(path) {
		return fmt.Errorf("%q is not a valid file path", path)
	}
	target := filepath.Join(directory, path)
	if err := os.MkdirAll(filepath.Dir(target), 0o777); err != nil {
		return err
	}
	// O_EXCL detects topics whose names differ only in case, on a file system that ignores case.
	file, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	err = s.kafka.call(http.MethodGet, s.path+"/files", url.Values{"path": {path}}, nil, file)
	return errors.Join(err, file.Close())
}
