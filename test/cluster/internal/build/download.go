package build

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
)

// releases is where the Kubernetes project publishes its programs, each with its checksum beside it. There are none of its servers for other
// systems than Linux.
const releases = "https://dl.k8s.io/"

// patience is how long the first byte of an answer may take: without a way to the internet the next source is tried.
const patience = 5 * time.Second

// errPublished says that a published program is not to be had.
var errPublished = errors.New("download failed")

// published is the address of a program of Kubernetes for this machine, empty for none.
func published(version, name string) string {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		return ""
	}
	return releases + version + "/bin/linux/" + runtime.GOARCH + "/" + name
}

// download gets the targets from where they are published, and stops at the first that cannot be had.
func download(ctx context.Context, cache folders.Cache, targets []Target) error {
	transport := http.DefaultTransport.(*http.Transport).Clone() //nolint:forcetypeassert // it is one
	transport.ResponseHeaderTimeout = patience
	client := &http.Client{Transport: transport}
	for _, t := range targets {
		if t.Published == "" {
			return fmt.Errorf("%w: %s is not published for %s/%s", errPublished, t.Name, runtime.GOOS, runtime.GOARCH)
		}
		if err := t.download(ctx, client, cache); err != nil {
			return err
		}
	}
	return nil
}

func (t Target) download(ctx context.Context, client *http.Client, cache folders.Cache) error {
	var sum strings.Builder
	if err := read(ctx, client, t.Published+".sha256", &sum); err != nil {
		return err
	}
	for _, dir := range []string{cache.Bin, cache.Logs} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("make the folder for programs: %w", err)
		}
	}
	file, err := os.CreateTemp(cache.Logs, "*"+unfinishedSuffix)
	if err != nil {
		return fmt.Errorf("make the file of %s: %w", t.Name, err)
	}
	defer func() { _ = os.Remove(file.Name()) }()
	hash := sha256.New()
	err = read(ctx, client, t.Published, io.MultiWriter(file, hash))
	if err = errors.Join(err, file.Chmod(0o755), file.Close()); err != nil {
		return err
	}
	if got := hex.EncodeToString(hash.Sum(nil)); got != strings.TrimSpace(sum.String()) {
		return fmt.Errorf("%s: %w: its checksum is another one", t.Published, errPublished)
	}
	if err := os.Rename(file.Name(), filepath.Join(cache.Bin, t.Name)); err != nil {
		return fmt.Errorf("put %s into the cache: %w", t.Name, err)
	}
	return nil
}

func read(ctx context.Context, client *http.Client, address string, to io.Writer) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return fmt.Errorf("ask for %s: %w", address, err)
	}
	response, err := client.Do(request)
	if err != nil {
		return fmt.Errorf("%w: %w", errPublished, err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %w: the answer is %s", address, errPublished, response.Status)
	}
	if _, err := io.Copy(to, response.Body); err != nil {
		return fmt.Errorf("read %s: %w", address, err)
	}
	return nil
}
