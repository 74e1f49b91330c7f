package gitfs

import (
	"bufio"
	"context"
	"crypto/sha1" //nolint:gosec // Git names its objects so
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os/exec"
	"sync"
)

// blobs reads file contents from one long-running "git cat-file".
type blobs struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader

	mu sync.Mutex
	// err is the first failure. The stream is out of step after it.
	err error
}

func startBlobs(ctx context.Context, dir string) (*blobs, error) {
	cmd := command(ctx, dir, "cat-file", "--batch")
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("connect to git: %w", err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("connect to git: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start git: %w", err)
	}
	return &blobs{cmd: cmd, in: in, out: bufio.NewReader(out)}, nil
}

func (b *blobs) read(id string, size int64) (data []byte, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == nil {
		data, b.err = b.request(id, size)
	}
	return data, b.err
}

func (b *blobs) request(id string, size int64) ([]byte, error) {
	if _, err := io.WriteString(b.in, id+"\n"); err != nil {
		return nil, fmt.Errorf("request Git object %s: %w", id, err)
	}
	if header, _ := b.out.ReadString('\n'); header != fmt.Sprintf("%s blob %d\n", id, size) {
		return nil, fmt.Errorf("read Git object %s: git answered %q; %s", id, header, incomplete)
	}
	data := make([]byte, size+1) // A newline follows the content.
	if _, err := io.ReadFull(b.out, data); err != nil {
		return nil, fmt.Errorf("read Git object %s: %w", id, err)
	}
	return data[:size], nil
}

func (b *blobs) close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	_ = b.cmd.Process.Kill() // It only reads, and after a failure it may be blocked on its output.
	_ = b.cmd.Wait()
	return b.err
}

// isBlob reports whether Git gives some content an id.
func isBlob(content []byte, id string) bool {
	sum := sha256.New()
	if len(id) == hex.EncodedLen(sha1.Size) {
		sum = sha1.New() //nolint:gosec // Git names its objects so
	}
	sum.Write(fmt.Appendf(nil, "blob %d\x00", len(content)))
	sum.Write(content)
	return hex.EncodeToString(sum.Sum(nil)) == id
}
