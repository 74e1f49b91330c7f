package changes_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Releases of Helmfile, Fleet and k3s are not rendered, and the run must say so.
// The file chart-values.yaml only resembles a helmfile, and is not counted.
func TestReleasesOfOtherToolsAreCountedAsNotChecked(t *testing.T) {
	g := NewWithT(t)
	dir := Files{
		"helmfile.yaml.gotmpl": `releases:
{{ if .Values.a }}
- name: one
  set:
  - name: x
{{ end }}
- chart: a/b
  name: two
`,
		"web/fleet.yaml": "helm: {chart: web}\n",
		"k3s.yaml": Object{
			APIVersion: "helm.cattle.io/v1",
			Kind:       "HelmChart",
			Name:       "web",
			Body:       "spec: {chart: web}",
		}.YAML(),
		"chart-values.yaml": "releases:\n- {name: x, chart: y}\n",
	}.Write(t)

	output, exitCode := runIn(t, dir, "validate", "new")

	g.Expect(exitCode).To(Equal(cli.ExitFailure), output)
	g.Expect(output).To(ContainSubstring(" 4 not checked"))
	g.Expect(output).To(ContainSubstring("release one"))
	g.Expect(output).To(ContainSubstring("release two"))
	g.Expect(output).To(ContainSubstring("Fleet"))
	g.Expect(output).To(ContainSubstring("k3s"))
	g.Expect(output).To(ContainSubstring("helmfile template | portcullis validate -"))
}
