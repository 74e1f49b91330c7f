// Package diskcache keeps results between runs. An entry is encrypted with a key that is derived
// from the inputs it was computed from, so it shows nothing to a reader who does not have those,
// and damage is detected. Any failure is a cache miss.
package diskcache

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha512"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Store is a folder of entries. Several goroutines and processes may use it at once.
type Store struct {
	Dir string
	// Build identifies the program, whose entries no other build reads.
	Build []byte
	// MaxBytes bounds the folder. Between two trims, each process may add a quarter of that.
	MaxBytes int64
	// Now is when the run started. Entries that were not used for the longest time are removed first.
	Now time.Time

	trimmed sync.Once
	written atomic.Int64
}

// entry returns the file and the cipher of a key.
func (s *Store) entry(key []byte) (string, cipher.AEAD) {
	sum := sha512.Sum512(slices.Concat(s.Build, key))
	block, _ := aes.NewCipher(sum[:32]) // Neither call fails for a key of this size.
	aead, _ := cipher.NewGCMWithRandomNonce(block)
	return filepath.Join(s.Dir, hex.EncodeToString(sum[32:])), aead
}

// Get returns the value of a key.
func (s *Store) Get(key []byte) ([]byte, bool) {
	file, aead := s.entry(key)
	sealed, err := os.ReadFile(file)
	if err != nil {
		return nil, false
	}
	_ = os.Chtimes(file, s.Now, s.Now)
	value, err := aead.Open(nil, nil, sealed, nil)
	return value, err == nil
}

// Put stores a value. A reader sees the whole entry or none.
func (s *Store) Put(key, value []byte) {
	if int64(len(value)) > s.MaxBytes/8 || os.MkdirAll(s.Dir, 0o700) != nil {
		return
	}

	s.trimmed.Do(s.trim)
	if s.written.Add(occupied(int64(len(value)))) > s.MaxBytes/4 {
		s.written.Store(occupied(int64(len(value))))
		s.trim()
	}

	temporary, err := os.CreateTemp(s.Dir, "new-")
	if err != nil {
		return
	}

	file, aead := s.entry(key)
	_, err = temporary.Write(aead.Seal(nil, nil, value, nil))
	if errors.Join(err, temporary.Close(), os.Chtimes(temporary.Name(), s.Now, s.Now)) != nil ||
		os.Rename(temporary.Name(), file) != nil {
		_ = os.Remove(temporary.Name())
	}
}

// occupied adds a disk block to a size, which also bounds the number of files.
func occupied(size int64) int64 { return size + 4096 }

// trim makes room for a quarter of MaxBytes. What a killed process left behind ages out like an entry.
func (s *Store) trim() {
	entries, _ := os.ReadDir(s.Dir)
	files := make([]fs.FileInfo, 0, len(entries))
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			files = append(files, info)
		}
	}

	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	left := s.MaxBytes - s.MaxBytes/4
	for _, info := range files {
		left -= occupied(info.Size())
		if left < 0 {
			_ = os.Remove(filepath.Join(s.Dir, info.Name()))
		}
	}
}
