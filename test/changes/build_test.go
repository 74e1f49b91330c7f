package changes_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The command build prints what the clusters get, and names what it leaves out.
func TestBuildLeavesOutWhatNothingApplies(t *testing.T) {
	overlay := Files{
		"old/kustomization.yaml": "resources: [all.yaml]\n",
		"old/all.yaml":           pgClaim(),
	}
	overlayBesideCluster := FluxCluster(overlay.With(Files{"apps/all.yaml": EmptyConfigMap("settings")}))

	tests := []Case{
		{
			Name:        "leaves out an unapplied overlay",
			Files:       overlayBesideCluster,
			WantOutput:  "nothing applies them: 1 (old)",
			WantNoMatch: "name: pg",
		},
		{
			Name:       "builds that overlay if it is asked for",
			Files:      overlayBesideCluster,
			Flags:      []string{"--cluster", "old"},
			WantOutput: "name: pg",
		},
		{
			Name:       "builds that overlay if there is nothing else",
			Files:      overlay,
			WantOutput: "name: pg",
		},
		{
			Name: "leaves out an unapplied release, and builds the applied one",
			Files: FluxRelease{Template: ConfigMap{}.YAML()}.Files().With(Files{
				"old/store.yaml": HelmRelease{Name: "store"}.YAML(),
			}),
			WantOutput:  "nothing applies their files: old/store.yaml",
			WantMatch:   "name: settings",
			WantNoMatch: "name: store",
		},
	}
	for _, tt := range tests {
		t.Run(tt.Name, func(t *testing.T) {
			output, exitCode := runWithoutBase(t, tt.Files, append([]string{"build", "."}, tt.Flags...)...)

			tt.CheckResult(t, output, exitCode)
		})
	}
}

// The name backup.yaml suggests a leftover copy, but here each cluster has an Application that makes backups.
func TestBuildKeepsAnApplicationInAFileNamedBackup(t *testing.T) {
	velero := Application{Name: "velero", Path: "velero"}.YAML()

	tests := []struct {
		name     string
		clusters Files
	}{
		{name: "in folders below clusters", clusters: Files{
			"clusters/prod/backup.yaml":    velero,
			"clusters/staging/backup.yaml": velero,
		}},
		{name: "in folders at the top", clusters: Files{
			"eu/backup.yaml": velero,
			"us/backup.yaml": velero,
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			g := NewWithT(t)
			repository := tt.clusters.With(Files{"velero/all.yaml": ConfigMap{Data: "a: b"}.YAML()})

			output, exitCode := runWithoutBase(t, repository, "build", ".")

			g.Expect(exitCode).To(Equal(cli.ExitOK), output)
			g.Expect(strings.Count(output, "\nkind: ConfigMap")).To(Equal(2), "want one for each cluster:\n%s", output)
		})
	}
}
