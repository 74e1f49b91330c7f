package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/operator"
)

func TestChartsArePulledUnlessThatIsTurnedOff(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	pairs := map[string]string{envBridge: "true", envCharts: t.TempDir()}
	s, err := readSettings(nil, environment(pairs))
	if err != nil {
		t.Fatal(err)
	}
	want := operator.ChartPull{
		Repository: "https://charts.gitlab.io/", CacheFolder: filepath.Join(os.TempDir(), "gitlab-operator-charts"), CacheTTL: 30 * time.Minute,
		DefaultKeyring: filepath.Join(pairs[envCharts], "keyring.gpg"),
	}
	if diff := cmp.Diff(want, s.options.ChartPull); diff != "" {
		t.Errorf("the defaults (-want +got):\n%s", diff)
	}
	pairs[envPull] = "false"
	if s, err = readSettings(nil, environment(pairs)); err != nil || s.options.ChartPull != (operator.ChartPull{}) {
		t.Errorf("charts are pulled although that is turned off: %v", err)
	}
}

func TestEveryMistakeAboutPullsIsNamed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{
		envPull: "perhaps", envPullHTTP: "perhaps", envPullVerify: "perhaps", envCacheTTL: "30", envKeyring: t.TempDir(),
		envRepository: "http://user:pass-word@charts.example.com", envCacheDirectory: filepath.Join(file, "cache"),
	} {
		pairs := map[string]string{envBridge: "true", envCharts: t.TempDir(), envCacheDirectory: t.TempDir()}
		pairs[name] = value
		if _, err := readSettings(nil, environment(pairs)); err == nil || !strings.Contains(err.Error(), name+" must ") || strings.Contains(err.Error(), "pass-word") {
			t.Errorf("%s=%s: got %v", name, value, err)
		}
	}
	for _, value := range []string{"oci://charts.example.com/gitlab", "charts.example.com", "https://"} {
		if err := checkRepository(value, true); err == nil {
			t.Errorf("%s passes for an index repository", value)
		}
	}
}
