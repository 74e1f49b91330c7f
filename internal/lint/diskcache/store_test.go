package diskcache

import (
	"bytes"
	"os"
	"sync"
	"testing"
	"time"
)

func TestAnEntryIsUnreadableWithoutItsKeyAndDamageIsAMiss(t *testing.T) {
	s, key, secret := &Store{Dir: t.TempDir(), MaxBytes: 1 << 20}, []byte("key"), []byte("correct horse")
	s.Put(key, secret)
	if _, ok := (&Store{Dir: s.Dir, Build: []byte("next")}).Get(key); ok {
		t.Error("another build reads the entry")
	}
	file, _ := s.fileAndCipher(key)
	sealed, err := os.ReadFile(file)
	if err != nil || bytes.Contains(sealed, secret) {
		t.Fatalf("the file holds %q: %v", sealed, err)
	}
	for i := range sealed {
		flipped := bytes.Clone(sealed)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{sealed[:i], flipped} {
			if err := os.WriteFile(file, damaged, 0o600); err != nil {
				t.Fatal(err)
			}
			if _, ok := s.Get(key); ok {
				t.Errorf("damage at byte %d is not noticed", i)
			}
		}
	}
	s.Put(key, secret)
	if got, _ := s.Get(key); !bytes.Equal(got, secret) {
		t.Errorf("after a repair, got %q", got)
	}
}

func TestTheFolderIsBoundedAndKeepsWhatIsUsed(t *testing.T) {
	s := &Store{Dir: t.TempDir(), MaxBytes: 1 << 20}
	for i := range 100 {
		s.Now = time.Unix(int64(1000+i), 0)
		s.Put([]byte{byte(i)}, make([]byte, 1<<16))
		entries, err := os.ReadDir(s.Dir)
		if _, kept := s.Get([]byte{0}); err != nil || !kept || len(entries) > 16 {
			t.Fatalf("after %d writes: %d files, the used one kept %v, %v", i, len(entries), kept, err)
		}
	}
}

func TestConcurrentRunsReadWholeEntries(t *testing.T) {
	dir := t.TempDir()
	var runs sync.WaitGroup
	for i := range 8 {
		runs.Go(func() {
			s := &Store{Dir: dir, MaxBytes: 1 << 24}
			for range 20 {
				s.Put(nil, bytes.Repeat([]byte{byte(i)}, 10_000))
				if got, ok := s.Get(nil); !ok || bytes.Count(got, got[:1]) != 10_000 {
					t.Error("read a partial entry")
				}
			}
		})
	}
	runs.Wait()
}
