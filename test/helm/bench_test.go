package helm_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"helm.sh/helm/v4/pkg/strvals"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

var upgradeFlag = flag.String("upgrade", "", "OLD,NEW,VALUES: the charts and the values of the upgrade to measure, in place of GitLab's")

var editFlag = flag.String("edit", "gitlab.webservice.maxReplicas=12", "KEY=VALUE: the edit before the second check")

// cost is the CPU time of all runs of a program, and the peak memory of the largest.
type cost struct {
	seconds float64
	mib     float64
}

// add runs a program whose caches are in the folder home.
func (c *cost) add(b *testing.B, home, name string, arguments ...string) {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), name, arguments...)
	cmd.Env = []string{"HOME=" + home}
	output, err := cmd.CombinedOutput()
	hasFindings := name != "helm" && cmd.ProcessState.ExitCode() == 1
	if err != nil && !hasFindings {
		b.Fatalf("%s: %v\n%s", name, err, output)
	}

	usage, _ := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	c.seconds += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	c.mib = max(c.mib, float64(usage.Maxrss)/1024) // Linux counts in KiB.
}

// BenchmarkAgainstHelmTemplate compares the CPU time of whole processes, by default on the charts in PUBLISHED_CHARTS.
func BenchmarkAgainstHelmTemplate(b *testing.B) {
	if inputs := strings.Split(*upgradeFlag, ","); len(inputs) == 3 {
		measureUpgrade(b, inputs[0], inputs[1], inputs[2])
		return
	}

	published := os.Getenv("PUBLISHED_CHARTS")
	if published == "" || *upgradeFlag != "" {
		b.Skip("set PUBLISHED_CHARTS, or -upgrade OLD,NEW,VALUES")
	}

	old := published + "/gitlab-10.2.4.tgz"
	next := published + "/gitlab-10.3.0.tgz"
	b.Run("short values", func(b *testing.B) { measureUpgrade(b, old, next, "../../examples/helm/values.yaml") })
	b.Run("long values", func(b *testing.B) { measureUpgrade(b, old, next, "testdata/gitlab-long-values.yaml") })
}

// measureUpgrade runs each check with an empty cache, and then again on edited values.
func measureUpgrade(b *testing.B, old, next, values string) {
	b.Helper()
	command := program.Command(b)
	edited := editedCopy(b, values)
	base := []string{"--base-chart", old, "--base-values", values}

	check := func(first, second *cost, subcommand string, flags ...string) {
		home := b.TempDir()
		arguments := append([]string{"helm", subcommand, "release", next}, flags...)
		first.add(b, home, command, append(arguments, "-f", values)...)
		second.add(b, home, command, append(arguments, "-f", edited)...)
	}

	var renderOld, renderNext, install, installEdited, validate, validateEdited, diff, diffEdited cost
	for b.Loop() {
		renderOld.add(b, b.TempDir(), "helm", "template", "release", old, "-f", values)
		renderNext.add(b, b.TempDir(), "helm", "template", "release", next, "-f", values)
		check(&install, &installEdited, "validate")
		check(&validate, &validateEdited, "validate", base...)
		check(&diff, &diffEdited, "diff", base...)
	}

	bothRenders := renderOld.seconds + renderNext.seconds
	b.ReportMetric(install.seconds/renderNext.seconds, "install/render")
	b.ReportMetric(validate.seconds/bothRenders, "validate/renders")
	b.ReportMetric(diff.seconds/bothRenders, "diff/renders")

	b.ReportMetric(installEdited.seconds/renderNext.seconds, "edited-install/render")
	b.ReportMetric(installEdited.mib, "edited-install-MiB")
	b.ReportMetric(validateEdited.seconds/bothRenders, "edited-validate/renders")
	b.ReportMetric(diffEdited.seconds/bothRenders, "edited-diff/renders")
	b.ReportMetric(0, "ns/op")
}

// editedCopy returns a copy of a values file with the change of -edit.
func editedCopy(b *testing.B, file string) string {
	b.Helper()
	text, err := os.ReadFile(file)
	must(b, err)

	values := map[string]any{}
	must(b, yaml.Unmarshal(text, &values))
	must(b, strvals.ParseInto(*editFlag, values))
	text, err = yaml.Marshal(values)
	must(b, err)

	edited := filepath.Join(b.TempDir(), "values.yaml")
	must(b, os.WriteFile(edited, text, 0o600))
	return edited
}

// BenchmarkTenTimesTheKeys compares the diffs of 5,000 and of 500 changed values.
func BenchmarkTenTimesTheKeys(b *testing.B) {
	command := program.Command(b)
	s := newShell(b, command)
	s.write(b, "shop/templates/items.yaml", []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: items}\ndata: {{ toYaml .Values.items | nindent 2 }}"))
	measure := func(total *cost, keys string) {
		s.succeed(b, `for side in old new; do (echo items:; seq `+keys+` | sed "s/.*/  item&: $side&/") >$side; done`)
		total.add(b, b.TempDir(), command, "helm", "diff", "shop", s.dir+"/shop", "-f", s.dir+"/new", "--base-values", s.dir+"/old")
	}
	var few, many cost
	for b.Loop() {
		measure(&few, "500")
		measure(&many, "5000")
	}
	b.ReportMetric(many.seconds/few.seconds, "times")
	b.ReportMetric(0, "ns/op")
}
