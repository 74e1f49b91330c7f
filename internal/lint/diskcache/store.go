// Package diskcache keeps results on disk between runs.
//
// Each entry is encrypted with a key that is derived from the inputs of its result. It therefore reveals nothing
// to a reader who does not have those inputs, and damage is detected. The cache only saves time, so it reports
// no errors: any failure is a cache miss.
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

const (
	aesKeyBytes    = 32
	diskBlockBytes = 4096
)

// Store is a folder with one file per entry. When it is full, the least recently used entries are removed.
// Several goroutines and processes may use it at once.
type Store struct {
	// Dir is the folder. Put creates it if necessary.
	Dir string
	// Build identifies the build of the program. A build never reads the entries of another build.
	Build []byte
	// MaxBytes limits the size of the folder. Between two trims, each process may add a quarter of this size.
	MaxBytes int64
	// Now is the start of the run. It is recorded as the time at which an entry was last used.
	Now time.Time

	firstTrim      sync.Once
	bytesSinceTrim atomic.Int64
}

// Get returns the value of a key, or false if the entry is missing or damaged.
func (s *Store) Get(key []byte) ([]byte, bool) {
	file, aead := s.fileAndCipher(key)
	encrypted, err := os.ReadFile(file)
	if err != nil {
		return nil, false
	}

	// Mark the entry as recently used. If this fails, the entry is merely evicted sooner.
	_ = os.Chtimes(file, s.Now, s.Now)

	value, err := aead.Open(nil, nil, encrypted, nil)
	return value, err == nil
}

// Put stores a value under a key. It skips a value that would take more than an eighth of the cache.
func (s *Store) Put(key, value []byte) {
	size := int64(len(value))
	if size > s.MaxBytes/8 {
		return
	}
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return
	}

	s.makeRoom(diskUsage(size))

	file, aead := s.fileAndCipher(key)
	s.writeAtomically(file, aead.Seal(nil, nil, value, nil))
}

// fileAndCipher derives an entry's file name and encryption key from separate halves of one hash,
// so the name does not reveal the encryption key.
func (s *Store) fileAndCipher(key []byte) (string, cipher.AEAD) {
	hash := sha512.Sum512(slices.Concat(s.Build, key))
	encryptionKey := hash[:aesKeyBytes]
	fileName := hex.EncodeToString(hash[aesKeyBytes:])

	// Neither call can fail for a key of this size.
	block, _ := aes.NewCipher(encryptionKey)
	aead, _ := cipher.NewGCMWithRandomNonce(block)

	return filepath.Join(s.Dir, fileName), aead
}

// writeAtomically writes a temporary file and renames it, so that a reader never sees a partial entry.
func (s *Store) writeAtomically(file string, content []byte) {
	temporary, err := os.CreateTemp(s.Dir, "new-")
	if err != nil {
		return
	}

	_, writeErr := temporary.Write(content)
	closeErr := temporary.Close()
	touchErr := os.Chtimes(temporary.Name(), s.Now, s.Now)

	err = errors.Join(writeErr, closeErr, touchErr)
	if err == nil {
		err = os.Rename(temporary.Name(), file)
	}
	if err != nil {
		_ = os.Remove(temporary.Name()) // If the file stays, trim removes it eventually.
	}
}

// makeRoom trims the folder before the first write, and whenever this process has used up the headroom.
func (s *Store) makeRoom(neededBytes int64) {
	s.firstTrim.Do(s.trim)

	if s.bytesSinceTrim.Add(neededBytes) > s.headroom() {
		s.bytesSinceTrim.Store(neededBytes)
		s.trim()
	}
}

// trim removes the least recently used files until the headroom is free. The temporary files of a killed process
// age out like entries. Errors are ignored, since another process may be removing the same files.
func (s *Store) trim() {
	entries, _ := os.ReadDir(s.Dir)
	files := make([]fs.FileInfo, 0, len(entries))
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			files = append(files, info)
		}
	}

	newestFirst := func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) }
	slices.SortFunc(files, newestFirst)

	remainingBytes := s.MaxBytes - s.headroom()
	for _, file := range files {
		remainingBytes -= diskUsage(file.Size())
		if remainingBytes < 0 {
			_ = os.Remove(filepath.Join(s.Dir, file.Name()))
		}
	}
}

// headroom returns the number of bytes that a trim leaves free for new entries.
func (s *Store) headroom() int64 {
	return s.MaxBytes / 4
}

// diskUsage estimates the space that a file takes. The added block also limits the number of small files.
func diskUsage(size int64) int64 {
	return size + diskBlockBytes
}
