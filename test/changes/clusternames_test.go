package changes_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A pipeline may select the overlay of an Application with --cluster, as if it were a cluster.
func TestBuildAcceptsTheFolderOfAnApplicationAsACluster(t *testing.T) {
	tests := []struct {
		name     string
		cluster  string
		wantData string
	}{
		{
			name:     "by its path",
			cluster:  "apps/web",
			wantData: "of: web",
		},
		{
			name:     "by its path and the Application that customizes it",
			cluster:  "apps/db (db)",
			wantData: "of: db",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			g := NewWithT(t)

			output, exitCode := runWithoutBase(t, webAndDBOverlays(), "build", "--cluster", tt.cluster, ".")

			g.Expect(exitCode).To(Equal(cli.ExitOK), output)
			g.Expect(output).To(ContainSubstring(tt.wantData))
			g.Expect(strings.Count(output, "\nkind: ")).To(Equal(1), "the number of objects in:\n%s", output)
		})
	}
}

func TestBuildFailsForAnUnknownCluster(t *testing.T) {
	g := NewWithT(t)

	output, exitCode := runWithoutBase(t, webAndDBOverlays(), "build", "--cluster", "apps/none", ".")

	g.Expect(exitCode).To(Equal(cli.ExitFailure), output)
}

// An ignore that is no longer needed must not break a pipeline, even one that fails on warnings.
func TestAnUnusedIgnoreIsReportedWithoutFailingTheRun(t *testing.T) {
	g := NewWithT(t)

	output, exitCode := runWithoutBase(t, webAndDBOverlays(), "validate", "--fail-on-warning", ".")

	g.Expect(exitCode).To(Equal(cli.ExitOK), output)
	g.Expect(output).To(ContainSubstring("IgnoreUnused"))
}

// Both overlays have an invalid port, and the ignore names w/a as its cluster.
func TestAnIgnoreAcceptsTheFolderOfAnApplicationAsACluster(t *testing.T) {
	g := NewWithT(t)
	files := Files{
		".portcullis.yaml": "version: 1\nignores: [{code: FieldInvalid, cluster: w/a, reason: known}]\n",
		"root.yaml":        pruningApplication("root", "argo"),
		"argo/apps.yaml":   pruningApplication("a", "w/a") + pruningApplication("b", "w/b"),
	}
	for _, name := range []string{"a", "b"} {
		files["w/"+name+"/kustomization.yaml"] = "resources: [all.yaml]\n"
		files["w/"+name+"/all.yaml"] = Object{
			Kind:      "Service",
			Name:      name,
			Namespace: "web",
			Body:      "spec: {ports: [{port: 99999}]}",
		}.YAML()
	}

	output, exitCode := runWithoutBase(t, files, "validate", ".")

	g.Expect(exitCode).To(Equal(cli.ExitFaults), output)
	g.Expect(output).NotTo(ContainSubstring("w/a/all.yaml"))
	g.Expect(output).To(ContainSubstring("w/b/all.yaml"))
}

// webAndDBOverlays returns an app of apps with two valid overlays, and an ignore that matches nothing.
func webAndDBOverlays() Files {
	return Files{
		"root.yaml":       Application{Name: "root", Path: "argocd"}.YAML(),
		"argocd/web.yaml": Application{Name: "web", Path: "apps/web"}.YAML(),
		"argocd/db.yaml": Application{
			Name:   "db",
			Path:   "apps/db",
			Source: "kustomize: {namePrefix: a-}",
		}.YAML(),
		"apps/web/kustomization.yaml": "resources: [all.yaml]\n",
		"apps/web/all.yaml":           ConfigMap{Data: "of: web"}.YAML(),
		"apps/db/kustomization.yaml":  "resources: [all.yaml]\n",
		"apps/db/all.yaml":            ConfigMap{Data: "of: db"}.YAML(),
		".portcullis.yaml":            "version: 1\nignores: [{code: ReferenceMissing, reason: made by hand}]\n",
	}
}
