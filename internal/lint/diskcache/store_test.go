package diskcache

import (
	"bytes"
	"os"
	"sync"
	"testing"
	"time"
)

var (
	entryKey   = []byte("key")
	entryValue = []byte("correct horse")
)

func TestAnotherBuildOfTheProgramCannotReadAnEntry(t *testing.T) {
	store, _, _ := storeWithEntry(t)
	nextBuild := &Store{Dir: store.Dir, Build: []byte("next")}

	if got, found := nextBuild.Get(entryKey); found {
		t.Errorf("Get() = %q, want a miss", got)
	}
}

func TestEntryIsEncryptedOnDisk(t *testing.T) {
	_, _, content := storeWithEntry(t)

	if bytes.Contains(content, entryValue) {
		t.Errorf("file = %q, want it not to reveal %q", content, entryValue)
	}
}

func TestDamagedEntryIsAMissUntilItIsWrittenAgain(t *testing.T) {
	store, file, content := storeWithEntry(t)

	for i := range content {
		flipped := bytes.Clone(content)
		flipped[i] ^= 1

		for damage, damaged := range map[string][]byte{"truncation": content[:i], "flipped bit": flipped} {
			if err := os.WriteFile(file, damaged, 0o600); err != nil {
				t.Fatalf("damaging the file: %v", err)
			}
			if got, found := store.Get(entryKey); found {
				t.Errorf("Get() after a %s at byte %d = %q, want a miss", damage, i, got)
			}
		}
	}

	store.Put(entryKey, entryValue)
	if got, _ := store.Get(entryKey); !bytes.Equal(got, entryValue) {
		t.Errorf("Get() after a new Put() = %q, want %q", got, entryValue)
	}
}

func TestStoreStaysWithinItsLimitAndKeepsAnEntryInUse(t *testing.T) {
	const entrySize, maxEntries = 64 << 10, 16
	store := &Store{Dir: t.TempDir(), MaxBytes: maxEntries * entrySize}
	firstKey := []byte{0}

	for i := range 100 {
		store.Now = time.Unix(int64(1000+i), 0)
		store.Put([]byte{byte(i)}, make([]byte, entrySize))

		files, err := os.ReadDir(store.Dir)
		if err != nil {
			t.Fatalf("listing the store: %v", err)
		}
		if len(files) > maxEntries {
			t.Fatalf("files after write %d = %d, want at most %d", i, len(files), maxEntries)
		}
		if _, found := store.Get(firstKey); !found {
			t.Fatalf("write %d evicted the entry that is read after every write", i)
		}
	}
}

// Each run keeps overwriting one entry with its own number, so a torn entry is short or has mixed bytes.
func TestConcurrentRunsReadWholeEntries(t *testing.T) {
	const entrySize = 10_000
	dir := t.TempDir()

	var runs sync.WaitGroup
	for run := range 8 {
		runs.Go(func() {
			store := &Store{Dir: dir, MaxBytes: 1 << 24}
			for range 20 {
				store.Put(nil, bytes.Repeat([]byte{byte(run)}, entrySize))

				entry, found := store.Get(nil)
				if !found {
					t.Error("Get() missed the entry that was just written")
					return
				}
				if got := bytes.Count(entry, entry[:1]); got != entrySize {
					t.Errorf("bytes of one writer = %v, want %v", got, entrySize)
				}
			}
		})
	}
	runs.Wait()
}

// storeWithEntry returns a store that holds entryValue, and the name and content of the entry's file.
func storeWithEntry(t *testing.T) (store *Store, file string, content []byte) {
	t.Helper()

	store = &Store{Dir: t.TempDir(), MaxBytes: 1 << 20}
	store.Put(entryKey, entryValue)

	file, _ = store.fileAndCipher(entryKey)
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("reading the entry's file: %v", err)
	}

	return store, file, content
}
