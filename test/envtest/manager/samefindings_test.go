//go:build bridge

package manager_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/casefile"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/corpus"
)

var gitLabKind = regexp.MustCompile(`(?m)^kind: (GitLabCore|Siphon|Orbit)$`)

// The webhook and "portcullis validate" each get every GitLab resource of test/cases, with only the charts of its case.
// Without ALL_TRIALS it takes the cases about types of values, and every tenth of the others.
func TestWebhookAndCommandAgreeOnTheCases(t *testing.T) {
	cases, err := casefile.List("../../cases/*")
	must(t, err)
	webhook := build.Reviewer(t, nil, render.NewInProcess().Render)

	compared := 0
	for i, name := range cases {
		isSampled := i%10 == 0 || strings.HasPrefix(path.Base(name), "value-type-")
		if !isSampled && os.Getenv("ALL_TRIALS") == "" {
			continue
		}
		files, err := casefile.Open(name)
		must(t, err)

		for _, resource := range gitLabResourcesIn(t, files) {
			chartFolder := chartsOfCase(t, files)
			ofWebhook := findingsOfWebhook(t, webhook, resource, chartFolder)
			ofCommand := findingsOfCommand(t, resource, chartFolder)
			if slices.ContainsFunc(ofCommand, isUnknownField) {
				continue // The API server refuses it before it asks the webhook.
			}

			compared++
			got := commonFindings(ofWebhook)
			want := commonFindings(withoutExtraUnknownValues(ofCommand, ofWebhook))
			if !slices.Equal(got, want) {
				t.Errorf("%s, %s:\nthe webhook finds %q\nthe command finds %q", name, resource.GetName(), got, want)
			}
		}
	}

	if compared == 0 {
		t.Fatal("no case has a GitLab resource")
	}
	t.Logf("compared %d resources", compared)
}

func isUnknownField(f corpus.Fault) bool { return f.Code == string(finding.FieldUnknown) }

// withoutExtraUnknownValues drops the unused keys that only the command finds, because it has time for more renders.
func withoutExtraUnknownValues(ofCommand, ofWebhook []corpus.Fault) []corpus.Fault {
	return slices.DeleteFunc(ofCommand, func(f corpus.Fault) bool {
		f.Message = ""
		return f.Code == string(finding.UnknownValue) && !slices.Contains(ofWebhook, f)
	})
}

// commonFindings returns sorted findings without the differences that docs/reference/webhooks.md lists.
func commonFindings(faults []corpus.Fault) []string {
	out := make([]string, 0, len(faults))
	for _, f := range faults {
		if f.Code == string(finding.VersionUnavailable) {
			f.Severity = ""
		}
		out = append(out, f.Severity+" "+f.Code+" "+f.Field)
	}
	slices.Sort(out)
	return out
}

// gitLabResourcesIn returns each GitLabCore, Siphon and Orbit in the manifests of a case.
func gitLabResourcesIn(t *testing.T, files fs.FS) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	must(t, fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || path.Ext(name) != ".yaml" || strings.Contains(name, "templates/") {
			return err
		}

		text, err := fs.ReadFile(files, name)
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			if gitLabKind.MatchString(document) {
				resource := testfile.Object(t, document)
				resource.SetNamespace(cmp.Or(resource.GetNamespace(), "default"))
				out = append(out, resource)
			}
		}
		return err
	}))
	return out
}

// chartsOfCase returns the folder that a case names with --charts.
func chartsOfCase(t *testing.T, files fs.FS) fs.FS {
	t.Helper()
	text, err := fs.ReadFile(files, "case.json")
	must(t, err)
	var c struct{ Args []string }
	must(t, json.Unmarshal(text, &c))

	flag := slices.Index(c.Args, "--charts")
	if flag < 0 {
		return fstest.MapFS{}
	}
	chartFolder, err := fs.Sub(files, path.Clean(c.Args[flag+1]))
	must(t, err)
	return chartFolder
}

// findingsOfWebhook returns the findings for the creation of a resource, without their messages.
func findingsOfWebhook(
	t *testing.T,
	webhook *admit.Reviewer,
	resource *unstructured.Unstructured,
	chartFolder fs.FS,
) []corpus.Fault {
	t.Helper()
	catalogue, _ := chart.OpenCatalogue(chartFolder, chart.DefaultLimits()) // Some cases lack their chart.
	webhook.Facts = build.Facts{
		Charts:   catalogue,
		Released: catalogue.Releases("gitlab"),
		Offline:  true,
		Reader:   new(plan.AnyCaller),
	}
	verdict, err := webhook.Verdict(t.Context(), resource, nil)
	must(t, err)

	var ofWebhook []corpus.Fault
	for _, f := range verdict.Faults {
		ofWebhook = append(ofWebhook, corpus.Fault{Severity: f.Severity.String(), Code: string(f.Code), Field: f.Field})
	}
	return ofWebhook
}

// findingsOfCommand returns the findings of "portcullis validate" for a resource on standard input.
func findingsOfCommand(t *testing.T, resource *unstructured.Unstructured, chartFolder fs.FS) []corpus.Fault {
	t.Helper()
	text, err := json.Marshal(resource)
	must(t, err)

	var stdout, stderr bytes.Buffer
	env := cli.Env{
		Name:   "portcullis",
		Stdin:  bytes.NewReader(text),
		Stdout: &stdout,
		Stderr: &stderr,
		DirFS: func(folder string) fs.FS {
			if folder == "charts" {
				return chartFolder
			}
			return fstest.MapFS{}
		},
		Lookup: func(string) (string, bool) { return "", false },
	}
	exitCode := cli.Run(t.Context(), env, []string{"validate", "-o", "json", "--charts", "charts", "-"})

	var report struct{ Results []corpus.Fault }
	if err := json.Unmarshal(stdout.Bytes(), &report); err != nil {
		t.Errorf("validate exited with %d and no report: %v\n%s", exitCode, err, &stderr)
	}
	return report.Results
}
