package gitfs

import (
	"bufio"
	"context"
	"crypto/sha1" //nolint:gosec // Git's object IDs are SHA-1 hashes.
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os/exec"
	"sync"
)

// blobReader reads the contents of files from a single long-running "git cat-file --batch", which avoids starting
// a process for each file. It is safe for concurrent use.
type blobReader struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	stdout *bufio.Reader

	// mu serializes the requests and guards err.
	mu sync.Mutex
	// err is the first failure. Later reads return it too, because the responses no longer match the requests.
	err error
}

// startBlobReader starts Git in the repository at dir. The caller must close the reader.
func startBlobReader(ctx context.Context, dir string) (*blobReader, error) {
	cmd := newGitCommand(ctx, dir, "cat-file", "--batch")

	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("connect to git: %w", err)
	}

	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("connect to git: %w", err)
	}

	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start git: %w", err)
	}

	return &blobReader{cmd: cmd, stdin: stdin, stdout: bufio.NewReader(stdout)}, nil
}

// read returns the content of a blob, which must have the given size.
func (b *blobReader) read(objectID string, size int64) ([]byte, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.err != nil {
		return nil, b.err
	}

	data, err := b.request(objectID, size)
	b.err = err

	return data, err
}

// request sends an object ID to Git, which answers with the line "ID blob SIZE", the content and a newline.
// The caller must hold mu.
func (b *blobReader) request(objectID string, size int64) ([]byte, error) {
	if _, err := io.WriteString(b.stdin, objectID+"\n"); err != nil {
		return nil, fmt.Errorf("request Git object %s: %w", objectID, err)
	}

	header, err := b.stdout.ReadString('\n')
	if err != nil || header != fmt.Sprintf("%s blob %d\n", objectID, size) {
		return nil, fmt.Errorf("read Git object %s: git answered %q; %s", objectID, header, partialCloneAdvice)
	}

	withNewline := make([]byte, size+1)
	if _, err := io.ReadFull(b.stdout, withNewline); err != nil {
		return nil, fmt.Errorf("read Git object %s: %w", objectID, err)
	}

	return withNewline[:size], nil
}

// close ends the Git process and returns the first error of any read.
func (b *blobReader) close() error {
	b.mu.Lock()
	defer b.mu.Unlock()

	// After a failure, Git may be blocked on its output. It only reads, so it is safe to kill, and its exit status
	// does not matter.
	_ = b.cmd.Process.Kill()
	_ = b.cmd.Wait()

	return b.err
}

// hasObjectID reports whether Git would store content under the given object ID.
// The length of the ID tells whether the repository uses SHA-1 or SHA-256.
func hasObjectID(content []byte, objectID string) bool {
	hash := sha256.New()
	if len(objectID) == hex.EncodedLen(sha1.Size) {
		hash = sha1.New() //nolint:gosec // Git's object IDs are SHA-1 hashes.
	}

	hash.Write(fmt.Appendf(nil, "blob %d\x00", len(content)))
	hash.Write(content)

	return hex.EncodeToString(hash.Sum(nil)) == objectID
}
