//go:build bridge

package cli_test

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// TestCodeEntries uses this file to run the example in each entry of docs/reference/codes. Each code block above the
// output of an entry is a file, and a diff block gives two revisions of it.

// entryFiles holds the text of each file of an example. The key is the line that names the file, such as "# web.yaml".
type entryFiles map[string]string

// entryExample is the input of an entry, and the way to validate it.
type entryExample struct {
	files entryFiles
	// base is the deployed revision. It is nil if the example is not a change.
	base entryFiles
	// startsFromShop is true if the files are added to the example repository.
	startsFromShop bool
	chartsDir      string
	flags          []string
}

// readExample returns the example that stands above the output of an entry.
func readExample(t *testing.T, entry, chartsDir string) entryExample {
	t.Helper()

	if strings.Contains(entry, "<!-- needs the published chart") {
		if chartsDir = os.Getenv("PUBLISHED_CHARTS"); chartsDir == "" {
			t.Skip("PUBLISHED_CHARTS is not set")
		}
	}

	input, _ := splitAtOutput(entry)
	base, files := entryFiles{}, entryFiles{}
	for _, block := range fencedBlock.FindAllStringSubmatch(input, -1) {
		language, body := block[1], block[2]
		header, content := cutFileHeader(body)
		if language == "diff" {
			base[header], files[header] = oldSideOf(content), newSideOf(content)
		} else {
			base[header], files[header] = content, content
		}
	}
	if len(files) == 0 {
		t.Fatal("the entry needs an input")
	}

	example := entryExample{
		files:          files,
		startsFromShop: strings.Contains(input, "# "+exampleRepository),
		chartsDir:      chartsDir,
	}
	example.flags, _ = outputBlock(entry)
	if showsAChange(entry) {
		example.base = base
	}

	return example
}

// showsAChange reports whether the input of an entry has two revisions.
func showsAChange(entry string) bool {
	input, _ := splitAtOutput(entry)
	return strings.Contains(input, "```diff\n")
}

// cutFileHeader splits a block into the line that names its file, and the rest.
func cutFileHeader(block string) (header, content string) {
	header, content, _ = strings.Cut(block, "\n")
	return strings.TrimSpace(header), content
}

// validate runs the CLI on the example, on a terminal without colours.
func (e entryExample) validate(t *testing.T, moreFlags ...string) answer {
	t.Helper()

	args := append([]string{"validate", ".", "--charts", e.chartsDir}, e.flags...)
	if e.base != nil {
		args = append(args, "--base", e.checkOut(t, e.base))
	}

	dir := e.checkOut(t, e.files)

	var stdout, stderr strings.Builder
	code := cli.Run(t.Context(), cli.Env{
		Name:           "portcullis",
		Stdout:         &stdout,
		Stderr:         &stderr,
		WorkingDir:     dir,
		StdoutTerminal: true,
		DirFS: func(path string) fs.FS {
			if !filepath.IsAbs(path) {
				path = filepath.Join(dir, path)
			}
			return os.DirFS(path)
		},
		Lookup: onlyNoColor,
		Puller: func(options cli.PullOptions) replay.Puller {
			if options.Offline {
				return nil
			}
			return exampleDownloads{}
		},
		GitLabCharts: func(_ context.Context, options cli.PullOptions) chart.Publisher {
			if options.Offline {
				return nil
			}
			return exampleDownloads{dir: t.TempDir()}
		},
	}, append(args, moreFlags...))
	return answer{stdout.String(), stderr.String(), code}
}

// checkOut writes one revision of the example, and returns its folder.
func (e entryExample) checkOut(t *testing.T, files entryFiles) string {
	t.Helper()

	dir := t.TempDir()
	noError(t, os.MkdirAll(filepath.Join(dir, ".git"), 0o700))
	noError(t, os.WriteFile(filepath.Join(dir, ".git", "config"), []byte(gitConfig), 0o600))
	if e.startsFromShop {
		noError(t, os.CopyFS(dir, os.DirFS("../../"+exampleRepository)))
	}

	for header, content := range files {
		writeEntryFile(t, dir, header, content)
	}

	return dir
}

// exampleDownloads takes the place of the servers that the examples reach with --pull.
type exampleDownloads struct {
	// dir receives the GitLab charts.
	dir string
}

func (exampleDownloads) Find(_ context.Context, query chart.Query) (*chart.Chart, error) {
	return chart.Open(os.DirFS("../../"+exampleRepository+"charts"), query.Name, chart.DefaultLimits())
}

func (exampleDownloads) File(_ context.Context, address string, _ bool) ([]byte, error) {
	switch address {
	case "https://example.com/install.yaml":
		return []byte("{apiVersion: v1, kind: Namespace, metadata: {name: shop}}"), nil
	case "https://example.com/tag.json":
		return []byte(`{"type": "string"}`), nil
	default:
		return nil, fs.ErrNotExist
	}
}

func (exampleDownloads) Versions() ([]string, error) {
	return []string{"10.6.0"}, nil
}

func (d exampleDownloads) Open(version string) (*chart.Chart, error) {
	if err := charts.WriteArchives(d.dir, version); err != nil {
		return nil, err
	}

	return chart.Open(os.DirFS(d.dir), "gitlab-"+version+".tgz", chart.DefaultLimits())
}
