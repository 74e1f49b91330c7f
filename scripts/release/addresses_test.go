package main

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const (
	otherRepository = "https://github.com/Acme/Gate"
	otherRegistry   = "ghcr.io/acme"
	defaultOwner    = "portcullis-operator"
)

func namesOwnAddresses(t *testing.T, folder string) {
	t.Helper()
	const downloads = otherRepository + "/releases/download/v1.2.3/"
	for file, want := range map[string]string{
		"portcullis.krew.yaml":         "uri: " + downloads + "portcullis_1.2.3_linux_amd64.tar.gz",
		"command-portcullis.spdx.json": downloads + "command-portcullis.spdx.json",
	} {
		if text := read(t, folder, file); !strings.Contains(text, want) || strings.Contains(text, defaultOwner) {
			t.Errorf("%s should have %q and not %q:\n%s", file, want, defaultOwner, text)
		}
	}
}

// Helm matches a prerelease only with a constraint that names one, so the dependency of harbor-operator is part of the test.
func TestTheChartsOfAReleaseCandidateUseItsImages(t *testing.T) {
	r := release{
		addresses: addresses{repository: otherRepository, registry: otherRegistry}, version: "0.1.0-rc.1", to: t.TempDir(), out: io.Discard,
	}
	for _, name := range []string{"portcullis", "harbor-operator"} {
		t.Run(name, func(t *testing.T) {
			if err := r.makeChart("../../charts/" + name); err != nil {
				t.Fatal(err)
			}
			chart, err := loader.Load(filepath.Join(r.to, name+"-0.1.0-rc.1.tgz"))
			if err != nil {
				t.Fatal(err)
			}
			for _, file := range chart.Raw {
				if strings.Contains(string(file.Data), defaultOwner) {
					t.Errorf("%s names %s", file.Name, defaultOwner)
				}
			}
			for i, dependency := range chart.Metadata.Dependencies {
				if found := chart.Dependencies()[i].Metadata.Version; !chartutil.IsCompatibleRange(dependency.Version, found) {
					t.Errorf("the chart needs %s %s, and has %s", dependency.Name, dependency.Version, found)
				}
			}
			values, err := chartutil.ToRenderValues(chart, nil, chartutil.ReleaseOptions{Name: name, Namespace: "system", IsInstall: true}, nil)
			if err != nil {
				t.Fatal(err)
			}
			manifests, err := engine.Render(chart, values)
			if err != nil {
				t.Fatal(err)
			}
			const image = otherRegistry + "/portcullis:0.1.0-rc.1"
			for _, manifest := range manifests {
				if strings.Contains(manifest, image) {
					return
				}
			}
			t.Errorf("no manifest has the image %s", image)
		})
	}
}

func TestAddressesAreChecked(t *testing.T) {
	for _, c := range []struct{ repository, registry, want string }{
		{defaultRepository, defaultRegistry, ""},
		{otherRepository, "registry.example.com", ""},
		{otherRepository, "localhost:5000/team/", ""},
		{otherRepository, "ghcr.io/Acme", "-registry must be"},
		{otherRepository, "oci://ghcr.io/acme", "-registry must be"},
		{otherRepository, "", "-registry must be"},
		{"Acme/Gate", otherRegistry, "-repository must be"},
		{"https://user:password@github.com/Acme/Gate", otherRegistry, "-repository must be"},
	} {
		_, err := parseAddresses(c.repository, c.registry)
		if (err == nil) != (c.want == "") || err != nil && !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%q and %q: got %v, want %q", c.repository, c.registry, err, c.want)
		}
	}
}

func TestTheWorkflowPublishesUnderTheOwnerOfTheRepository(t *testing.T) {
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Run string `json:"run"`
			} `json:"steps"`
		} `json:"jobs"`
	}
	text := testfile.Text(t, "../../.github/workflows/release.yml")
	if err := yaml.Unmarshal([]byte(text), &workflow); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(text, defaultOwner) {
		t.Errorf("the workflow names %s", defaultOwner)
	}
	var script strings.Builder
	for _, step := range workflow.Jobs["release"].Steps {
		if strings.Contains(step.Run, "GITHUB_ENV") {
			script.WriteString(step.Run)
		}
	}
	variables := filepath.Join(t.TempDir(), "variables")
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", script.String())
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "GITHUB_ENV=" + variables, "GITHUB_REF_NAME=v0.1.0-rc.1",
		"GITHUB_SERVER_URL=https://github.com", "GITHUB_REPOSITORY=Acme/Gate", "GITHUB_REPOSITORY_OWNER=Acme",
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	want := "VERSION=0.1.0-rc.1\nREGISTRY=" + otherRegistry + "\nREPOSITORY_URL=" + otherRepository + "\n"
	if got := testfile.Text(t, variables); got != want {
		t.Errorf("the workflow sets:\n%swant:\n%s", got, want)
	}
	taskfile := testfile.Text(t, "../../Taskfile.yml")
	for _, flag := range []string{`-registry "{{.REGISTRY}}"`, `-repository "{{.REPOSITORY_URL}}"`, `-push "{{.REGISTRY}}"`} {
		if !strings.Contains(taskfile, flag) {
			t.Errorf("no task passes %s", flag)
		}
	}
}
