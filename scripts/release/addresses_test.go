package main

import (
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// A release of a fork has its own addresses, and must not name the default owner.
const (
	otherRepository = "https://github.com/Acme/Gate"
	otherRegistry   = "ghcr.io/acme"
	defaultOwner    = "portcullis-operator"
)

func TestTheChartsOfAReleaseCandidateUseItsImages(t *testing.T) {
	r := release{
		repository: otherRepository, registry: otherRegistry,
		version: "0.1.0-rc.1",
		to:      t.TempDir(),
		out:     io.Discard,
	}
	for _, name := range []string{"portcullis", "harbor-operator"} {
		t.Run(name, func(t *testing.T) {
			if err := r.makeChart("../../charts/" + name); err != nil {
				t.Fatal(err)
			}
			packaged, err := loader.Load(filepath.Join(r.to, name+"-0.1.0-rc.1.tgz"))
			if err != nil {
				t.Fatal(err)
			}

			for _, file := range packaged.Raw {
				if strings.Contains(string(file.Data), defaultOwner) {
					t.Errorf("%s names the default owner %s", file.Name, defaultOwner)
				}
			}

			// Helm matches a prerelease only with a constraint that names one.
			for i, dependency := range packaged.Metadata.Dependencies {
				bundled := packaged.Dependencies()[i].Metadata.Version
				if !chartutil.IsCompatibleRange(dependency.Version, bundled) {
					t.Errorf("the chart needs %s %s, and has %s", dependency.Name, dependency.Version, bundled)
				}
			}

			const wantImage = otherRegistry + "/portcullis:0.1.0-rc.1"
			if !strings.Contains(renderWithDefaults(t, packaged), wantImage) {
				t.Errorf("no manifest has the image %s", wantImage)
			}
		})
	}
}

func TestParseAddresses(t *testing.T) {
	tests := []struct {
		name       string
		repository string
		registry   string
		wantError  string // The start of the error.
	}{
		{
			name:       "accepts the defaults",
			repository: defaultRepository,
			registry:   defaultRegistry,
		},
		{
			name:       "accepts a registry without a path",
			repository: otherRepository,
			registry:   "registry.example.com",
		},
		{
			name:       "accepts a registry with a port and a trailing slash",
			repository: otherRepository,
			registry:   "localhost:5000/team/",
		},
		{
			name:       "refuses a registry with a capital letter",
			repository: otherRepository,
			registry:   "ghcr.io/Acme",
			wantError:  "-registry must be",
		},
		{
			name:       "refuses a registry with a scheme",
			repository: otherRepository,
			registry:   "oci://ghcr.io/acme",
			wantError:  "-registry must be",
		},
		{
			name:       "refuses an empty registry",
			repository: otherRepository,
			wantError:  "-registry must be",
		},
		{
			name:       "refuses a repository that is no URL",
			repository: "Acme/Gate",
			registry:   otherRegistry,
			wantError:  "-repository must be",
		},
		{
			name:       "refuses a repository with a password",
			repository: "https://user:password@github.com/Acme/Gate",
			registry:   otherRegistry,
			wantError:  "-repository must be",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := parseAddresses(tt.repository, tt.registry)

			if tt.wantError == "" {
				if err != nil {
					t.Errorf("parseAddresses() error = %v, want none", err)
				}
			} else if err == nil || !strings.HasPrefix(err.Error(), tt.wantError) {
				t.Errorf("parseAddresses() error = %v, want %q", err, tt.wantError)
			}
		})
	}
}

func TestTheWorkflowPublishesUnderTheOwnerOfTheRepository(t *testing.T) {
	text := testfile.Text(t, "../../.github/workflows/release.yml")
	if strings.Contains(text, defaultOwner) {
		t.Errorf("the workflow names the default owner %s", defaultOwner)
	}

	variables := filepath.Join(t.TempDir(), "variables")
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", stepsThatSetVariables(t, text))
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"),
		"GITHUB_ENV=" + variables,
		"GITHUB_REF_NAME=v0.1.0-rc.1",
		"GITHUB_SERVER_URL=https://github.com",
		"GITHUB_REPOSITORY=Acme/Gate",
		"GITHUB_REPOSITORY_OWNER=Acme",
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	want := "VERSION=0.1.0-rc.1\nREGISTRY=" + otherRegistry + "\nREPOSITORY_URL=" + otherRepository + "\n"
	if got := testfile.Text(t, variables); got != want {
		t.Errorf("the workflow sets:\n%swant:\n%s", got, want)
	}
}

func TestTheTasksPassTheAddressesToTheRelease(t *testing.T) {
	taskfile := testfile.Text(t, "../../Taskfile.yml")
	wantFlags := []string{`-registry "{{.REGISTRY}}"`, `-repository "{{.REPOSITORY_URL}}"`, `-push "{{.REGISTRY}}"`}
	for _, flag := range wantFlags {
		if !strings.Contains(taskfile, flag) {
			t.Errorf("no task passes %s", flag)
		}
	}
}

// stepsThatSetVariables joins the scripts of the release job that write to GITHUB_ENV.
func stepsThatSetVariables(t *testing.T, text string) string {
	t.Helper()
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Run string `json:"run"`
			} `json:"steps"`
		} `json:"jobs"`
	}
	if err := yaml.Unmarshal([]byte(text), &workflow); err != nil {
		t.Fatal(err)
	}

	var script strings.Builder
	for _, step := range workflow.Jobs["release"].Steps {
		if strings.Contains(step.Run, "GITHUB_ENV") {
			script.WriteString(step.Run)
		}
	}
	return script.String()
}

// renderWithDefaults returns the manifests of a chart as one text.
func renderWithDefaults(t *testing.T, packaged *chart.Chart) string {
	t.Helper()
	options := chartutil.ReleaseOptions{Name: packaged.Name(), Namespace: "system", IsInstall: true}
	values, err := chartutil.ToRenderValues(packaged, nil, options, nil)
	if err != nil {
		t.Fatal(err)
	}
	manifests, err := engine.Render(packaged, values)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(slices.Collect(maps.Values(manifests)), "\n")
}

// namesOwnAddresses checks that the files of release 1.2.3 in a folder point to otherRepository.
func namesOwnAddresses(t *testing.T, folder string) {
	t.Helper()
	const downloads = otherRepository + "/releases/download/v1.2.3/"
	for file, want := range map[string]string{
		"portcullis.krew.yaml":         "uri: " + downloads + "portcullis_1.2.3_linux_amd64.tar.gz",
		"command-portcullis.spdx.json": downloads + "command-portcullis.spdx.json",
	} {
		text := read(t, folder, file)
		if !strings.Contains(text, want) {
			t.Errorf("%s lacks %q:\n%s", file, want, text)
		}
		if strings.Contains(text, defaultOwner) {
			t.Errorf("%s names the default owner %s:\n%s", file, defaultOwner, text)
		}
	}
}
