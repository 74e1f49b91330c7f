package gitlabcore_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// This file asks the commands validate and upgrade plan for their findings on an edit of the values.

// runCLI runs the command in a folder and returns the findings of its JSON. It must fail exactly if one is an error.
func runCLI(ctx context.Context, folder string, args ...string) []reportedFinding {
	GinkgoHelper()
	var stdout, stderr bytes.Buffer
	exitCode := cli.Run(ctx, cli.Env{
		Name:   "portcullis",
		Stdin:  &bytes.Buffer{},
		Stdout: &stdout,
		Stderr: &stderr,
		DirFS:  func(path string) fs.FS { return os.DirFS(filepath.Join(folder, path)) },
		Lookup: func(string) (string, bool) { return "", false },
	}, append(args, "--charts", "charts", "-o", "json"))

	var answer struct {
		Results []reportedFinding
		Plans   []struct {
			Hops []struct{ Results []reportedFinding }
		}
	}
	Expect(json.Unmarshal(stdout.Bytes(), &answer)).To(Succeed(), stderr.String())
	for _, planned := range answer.Plans {
		for _, hop := range planned.Hops {
			answer.Results = append(answer.Results, hop.Results...)
		}
	}

	hasError := slices.ContainsFunc(answer.Results, func(finding reportedFinding) bool {
		return finding.Severity == "error"
	})
	Expect(exitCode != 0).To(Equal(hasError), "exit code %d with the findings %v", exitCode, answer.Results)
	return answer.Results
}

// writeCore writes the manifest of a GitLabCore into a new folder.
func writeCore(folder string, core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	text, err := yaml.Marshal(map[string]any{
		"apiVersion": core.APIVersion,
		"kind":       core.Kind,
		"metadata":   metav1.ObjectMeta{Name: core.Name, Namespace: core.Namespace, Annotations: core.Annotations},
		"spec":       core.Spec,
	})
	Expect(err).NotTo(HaveOccurred())
	Expect(os.MkdirAll(folder, 0o700)).To(Succeed())
	Expect(os.WriteFile(filepath.Join(folder, "gitlab.yaml"), text, 0o600)).To(Succeed())
}

// writeChart writes the GitLab chart of test/charts, with YAML merged into its default values.
func writeChart(folder, version, defaults string) {
	GinkgoHelper()
	dir := filepath.Join(folder, "charts", "gitlab-"+version)
	Expect(charts.WriteFolder(filepath.Dir(dir), version)).To(Succeed())
	own, err := os.ReadFile(filepath.Join(dir, "values.yaml"))
	Expect(err).NotTo(HaveOccurred())
	Expect(os.WriteFile(filepath.Join(dir, "values.yaml"), mergeYAML(string(own), defaults), 0o600)).To(Succeed())
}

// validateBaseFindings runs validate --base on the edit, with a value for the annotation that accepts a data change.
func (edit valuesEdit) validateBaseFindings(ctx context.Context, accepted string) []reportedFinding {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	next := coreWithValues("prod", "10.3.0", edit.after)
	next.Annotations = map[string]string{binding.AnnotationAccept: accepted}
	writeChart(folder, "10.3.0", "")
	writeCore(filepath.Join(folder, "old"), coreWithValues("prod", "10.3.0", edit.before))
	writeCore(filepath.Join(folder, "new"), next)
	return runCLI(ctx, folder, "validate", "--base", "old", "new")
}

// upgradePlanFindings runs upgrade plan for an upgrade from 10.3.0 to 10.4.0 that brings the edit.
func (edit valuesEdit) upgradePlanFindings(ctx context.Context) []reportedFinding {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	// The command renders one manifest with both charts. An edit that shows only in a comparison must therefore be a
	// difference between their defaults.
	valuesYAML := edit.after
	defaults := ""
	if edit.needsComparison {
		valuesYAML = ""
		defaults = edit.after
	}

	writeChart(folder, "10.3.0", edit.before)
	writeChart(folder, "10.4.0", defaults)
	writeCore(filepath.Join(folder, "new"), coreWithValues("prod", "10.4.0", valuesYAML))
	return runCLI(ctx, folder, "upgrade", "plan", "--from", "10.3.0", "-f", "new")
}
