// Package flux drives the real Flux of test/cluster as a user does: by Git commits. It serves repositories and charts
// on loopback, and says what Flux made of each commit.
package flux

import (
	"fmt"
	"io/fs"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// Server is a Git server and a chart repository for one cluster. It may be used by several tests at once.
type Server struct {
	cluster client.Client
	folder  string
	routes  *http.ServeMux
	http    *httptest.Server
}

// NewServer starts a server that keeps its repositories in a folder. It needs git on the PATH.
func NewServer(cluster client.Client, folder string) (*Server, error) {
	git, err := exec.LookPath("git")
	if err != nil {
		return nil, fmt.Errorf("serve Git repositories: %w", err)
	}

	routes := http.NewServeMux()
	routes.Handle("/git/", &cgi.Handler{
		Path: git,
		Args: []string{"http-backend"},
		Root: "/git",
		Env:  append(gitSettings(), "GIT_PROJECT_ROOT="+folder, "GIT_HTTP_EXPORT_ALL=1"),
	})
	return &Server{cluster: cluster, folder: folder, routes: routes, http: httptest.NewServer(routes)}, nil
}

// Close stops the server.
func (s *Server) Close() { s.http.Close() }

// ServeCharts serves the chart archives that a folder has now, and returns the URL for a HelmRepository. A name is used
// once.
func (s *Server) ServeCharts(name, folder string) (string, error) {
	path := "/charts/" + name
	text, err := index(folder)
	if err != nil {
		return "", fmt.Errorf("index the charts of %s: %w", folder, err)
	}
	s.routes.HandleFunc(path+"/index.yaml", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(text) })
	s.routes.Handle(path+"/", http.StripPrefix(path, http.FileServer(http.Dir(folder))))
	return s.http.URL + path, nil
}

// indexEntry is one version of a chart in index.yaml.
type indexEntry struct {
	*chart.Metadata
	URLs []string `json:"urls"`
}

// index returns the index.yaml for the chart archives of a folder.
func index(folder string) ([]byte, error) {
	archives, err := fs.Glob(os.DirFS(folder), "*.tgz")
	if err != nil {
		return nil, fmt.Errorf("list the archives: %w", err)
	}

	entries := map[string][]indexEntry{}
	for _, archive := range archives {
		loaded, err := loader.LoadFile(filepath.Join(folder, archive))
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", archive, err)
		}
		entry := indexEntry{Metadata: loaded.Metadata, URLs: []string{archive}}
		entries[loaded.Name()] = append(entries[loaded.Name()], entry)
	}

	text, err := yaml.Marshal(struct {
		APIVersion string                  `json:"apiVersion"`
		Entries    map[string][]indexEntry `json:"entries"`
	}{"v1", entries})
	if err != nil {
		return nil, fmt.Errorf("encode index.yaml: %w", err)
	}
	return text, nil
}
