// Command retrieve-charts downloads the chart archives a list of versions names from their repositories, each checked against
// the digest of the repository's index and, where the list pins one, against that. It also gets the key that signs GitLab's
// charts, by its pinned fingerprint. It is a tool of the build; the operator itself does not use it.
package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart/pull"
)

// errNotPinned is an archive the repository stands by and the list of versions does not.
var errNotPinned = errors.New("the archive is not the one the list of versions pins")

// errNoPin is an archive without a pin in a folder that may hold only pinned ones.
var errNoPin = errors.New("a release bundles only pinned charts")

type retrieval struct {
	// repository has the charts whose line names none.
	repository, versionsFile, folder string
	allowHTTP, onlyPinned            bool
	// keyserver has the key with the fingerprint; empty retrieves none. onlyKey retrieves no chart.
	keyserver, fingerprint string
	onlyKey                bool
	// onlyNewest retrieves nothing, and prints the list with the newest patches.
	onlyNewest bool
	// onlyMaintained retrieves the maintained minors of the GitLab chart in place of the list.
	onlyMaintained bool
	// withPrevious adds the minor before the maintained ones.
	withPrevious bool
	// out gets the line that would pin each chart without a pin, and log the progress.
	out, log io.Writer
	// indexes are those that were read, by address and chart.
	indexes map[[2]string]source
}

// source is an index repository and what it lists of one chart.
type source struct {
	repository *pull.Repository
	index      *pull.Index
}

func main() {
	repository := pull.GitLabRepository
	if v := os.Getenv("CHART_REPOSITORY"); v != "" {
		repository = v
	}
	keyserver, set := os.LookupEnv("CHART_KEYSERVER")
	if !set {
		keyserver = defaultKeyserver
	}
	r := retrieval{out: os.Stdout, log: os.Stderr, fingerprint: pull.GitLabFingerprint}
	flag.StringVar(&r.keyserver, "keyserver", keyserver, "key server with GitLab's signing key, empty for none; the variable CHART_KEYSERVER sets it too")
	flag.BoolVar(&r.onlyKey, "key-only", false, "retrieve the signing key and no chart")
	flag.StringVar(&r.repository, "repository", repository, "repository of the GitLab chart; the variable CHART_REPOSITORY sets it too")
	flag.StringVar(&r.versionsFile, "versions", "CHART_VERSIONS", "file with one chart version a line, each with the digest of its archive where one is pinned")
	flag.StringVar(&r.folder, "to", "charts", "folder the archives are written to")
	flag.BoolVar(&r.allowHTTP, "allow-http", false, "allow repositories without TLS")
	flag.BoolVar(&r.onlyPinned, "pinned", false, "retrieve only the charts that the list pins, as a release does")
	flag.BoolVar(&r.onlyNewest, "newest-patches", false, "retrieve nothing, and print the list with the newest patch of each minor of the GitLab chart")
	flag.BoolVar(&r.onlyMaintained, "maintained", false, "retrieve the newest patch of each maintained minor of the GitLab chart, and read no list")
	flag.BoolVar(&r.withPrevious, "with-previous", false, "with -maintained, also retrieve the minor before those")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := r.run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "retrieve-charts:", err)
		os.Exit(1)
	}
}

// run retrieves every version and reports all that could not be.
func (r retrieval) run(ctx context.Context) error {
	if r.onlyKey {
		return r.retrieveKey(ctx)
	}
	if r.onlyNewest {
		return r.printNewest(ctx)
	}
	r.indexes = map[[2]string]source{}
	versions, err := r.wantedVersions(ctx)
	if err != nil {
		return err
	}
	if r.onlyPinned {
		if versions, err = r.keepPinned(versions); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(r.folder, 0o755); err != nil {
		return fmt.Errorf("make the folder: %w", err)
	}
	var failed []error
	for _, v := range versions {
		if err := r.retrieve(ctx, v); err != nil {
			failed = append(failed, fmt.Errorf("chart %s %s: %w", v.name, v.version, err))
		}
	}
	if err := r.retrieveKey(ctx); err != nil && r.onlyPinned {
		failed = append(failed, err)
	} else if err != nil {
		r.say("warning: " + err.Error())
	}
	return errors.Join(failed...)
}

func (r retrieval) target(asked wanted) string {
	return filepath.Join(r.folder, asked.name+"-"+asked.version+".tgz")
}

func (r retrieval) retrieve(ctx context.Context, asked wanted) error {
	target := r.target(asked)
	present := ""
	if archive, err := os.ReadFile(target); err == nil && asked.checkPins(archive) == nil {
		present = digest(archive)
	}
	if present != "" && asked.isPinned() {
		r.say(target + " is there already")
		return nil
	}
	var archive []byte
	var err error
	if strings.HasPrefix(asked.repository, pull.RegistryScheme) {
		r.say("retrieving " + target + " ...")
		archive, err = pull.Registry{AllowHTTP: r.allowHTTP, Unpinned: asked.digest == ""}.Archive(ctx, asked.repository, asked.version, asked.digest)
	} else {
		archive, err = r.fromIndex(ctx, asked, target, present)
	}
	if err != nil {
		return err
	}
	if archive != nil {
		if err := asked.checkFiles(archive); err != nil {
			return err
		}
		if err := write(target, archive); err != nil {
			return err
		}
		present = digest(archive)
	}
	if asked.isPinned() {
		return nil
	}
	r.say(target + " is not pinned")
	_, err = fmt.Fprintln(r.out, asked.pinned(present))
	return err
}

// source reads an index, once.
func (r retrieval) source(ctx context.Context, asked wanted) (source, error) {
	key := [2]string{asked.repository, asked.name}
	if known, ok := r.indexes[key]; ok {
		return known, nil
	}
	repository, err := pull.NewRepository(cmp.Or(asked.repository, r.repository), r.allowHTTP, nil)
	if err != nil {
		return source{}, fmt.Errorf("open the repository: %w", err)
	}
	index, err := repository.Index(ctx, asked.name, nil)
	if err != nil {
		return source{}, fmt.Errorf("read the index of %s: %w", repository, err)
	}
	r.indexes[key] = source{repository: repository, index: index}
	return r.indexes[key], nil
}

// fromIndex downloads an archive of an index repository; nil where the one that is present is the same.
func (r retrieval) fromIndex(ctx context.Context, asked wanted, target, present string) ([]byte, error) {
	from, err := r.source(ctx, asked)
	if err != nil {
		return nil, err
	}
	entry, listed := from.index.Find(asked.version)
	switch {
	case !listed:
		return nil, fmt.Errorf("the repository %s does not list it", from.repository)
	case asked.digest != "" && entry.Digest != "" && entry.Digest != asked.digest:
		return nil, fmt.Errorf("%w: the repository lists the SHA-256 %s, not %s", errNotPinned, entry.Digest, asked.digest)
	case present != "" && present == entry.Digest:
		r.say(target + " is there already")
		return nil, nil
	}
	r.say("retrieving " + target + " ...")
	archive, err := from.repository.Archive(ctx, entry)
	if err != nil {
		return nil, err
	}
	if got := digest(archive); asked.digest != "" && got != asked.digest {
		return nil, fmt.Errorf("%w: it has the SHA-256 %s, not %s", errNotPinned, got, asked.digest)
	}
	return archive, nil
}

// say writes a line of progress. That it cannot be written changes nothing.
func (r retrieval) say(line string) { _, _ = fmt.Fprintln(r.log, line) }

func digest(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}

// write puts the archive in place in one step, so that an interrupted run leaves no half of one.
func write(target string, archive []byte) error {
	half := target + ".part"
	if err := os.WriteFile(half, archive, 0o644); err != nil {
		return fmt.Errorf("write the archive: %w", err)
	}
	if err := os.Rename(half, target); err != nil {
		return fmt.Errorf("put the archive in place: %w", err)
	}
	return nil
}
