//go:build bridge

package manager_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/corpus"
)

var _ = Describe("The offline command", func() {
	It("gives every broken file the verdict of the other doors", func(ctx SpecContext) {
		shelf := GinkgoT().TempDir()
		Expect(charts.WriteArchives(shelf, chartVersions...)).To(Succeed())
		Expect(charts.Siphon().WriteArchives(shelf, siphonVersion)).To(Succeed())
		Expect(charts.Orbit().WriteArchives(shelf, orbitVersion)).To(Succeed())
		for _, of := range everyExample() {
			// A folder for each kind, so that none finds its neighbours among the broken files of another.
			agrees(ctx, GinkgoT().TempDir(), shelf, of)
		}
	})
})

// agrees holds the command's answer on the files of a kind to the check the other doors make.
func agrees(ctx SpecContext, folder, shelf string, of []corpus.Example) {
	GinkgoHelper()
	examples := map[string]corpus.Example{}
	for _, e := range of {
		if !differs(theCommand, e, nil) {
			file := e.Name + ".yaml"
			examples[file] = e
			Expect(os.WriteFile(filepath.Join(folder, file), e.File, 0o600)).To(Succeed())
		}
	}
	answers := validated(ctx, folder, shelf)
	for file, e := range examples {
		review, err := webhookSuite.offline.Review(ctx, admit.Request{New: placed(e, e.Object), Strict: true})
		Expect(err).NotTo(HaveOccurred())
		var want []corpus.Fault
		// The API server refuses unknown fields before the webhook sees them, so only the command has advice for them.
		for _, f := range rules.AdviseChartValues(review.Verdict.Faults) {
			want = append(want, corpus.Fault{Severity: f.Severity.String(), Code: string(f.Code), Field: f.Field, Message: f.Text()})
		}
		// The operator may have a chart that the command lacks, so the command says at that field that the values are not checked.
		for i, f := range want {
			for _, got := range answers[file] {
				unchecked := got.Code == string(finding.VersionUnavailable) && strings.Contains(got.Message, "not checked")
				if unchecked && got.Code == f.Code && got.Field == f.Field {
					want[i] = got
				}
			}
		}
		Expect(answers[file]).To(ConsistOf(want), file)
	}
}

// validated runs the command over a folder and returns its findings by file.
func validated(ctx SpecContext, folder, shelf string) map[string][]corpus.Fault {
	GinkgoHelper()
	var stdout, stderr bytes.Buffer
	code := cli.Run(ctx, cli.Env{
		Name: "portcullis", Stdin: &bytes.Buffer{}, Stdout: &stdout, Stderr: &stderr,
		DirFS: func(path string) fs.FS {
			if path == "charts" {
				return os.DirFS(shelf)
			}
			return os.DirFS(filepath.Join(folder, path))
		},
		Lookup: func(string) (string, bool) { return "", false },
	}, []string{"validate", "-o", "json", "."})
	Expect(code).To(Equal(cli.ExitFaults), stderr.String())
	var answered struct {
		Results []struct {
			corpus.Fault
			File string `json:"file"`
		} `json:"results"`
	}
	Expect(json.Unmarshal(stdout.Bytes(), &answered)).To(Succeed())
	out := map[string][]corpus.Fault{}
	for _, r := range answered.Results {
		out[r.File] = append(out[r.File], r.Fault)
	}
	return out
}
