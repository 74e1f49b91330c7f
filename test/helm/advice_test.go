package helm_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// advice returns the first group of a pattern in the output of a script that ends with exit code 2.
func (s shell) advice(t *testing.T, script, pattern string) string {
	t.Helper()
	output, code := s.run(t, script)
	match := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if code != 2 || match == nil || unfit.MatchString(output) {
		t.Fatalf("%s\nwant exit code 2 and %s, got %d and:\n%s", script, pattern, code, output)
	}
	return match[1]
}

func TestAWrongInvocationShowsTheRightOne(t *testing.T) {
	s := newShell(t, program.Command(t))
	s.succeed(t, "echo 'memory: 4GB' | tee values.yaml 'my values.yaml'")
	placeholders := strings.NewReplacer("RELEASE", "shop", "CHART", "./shop")

	for _, typed := range []string{
		"helm upgrade --install shop ./shop -f values.yaml --set password=hunter2",
		"upgrade --install shop ./shop -f values.yaml",
		"validate helm upgrade --install shop ./shop -f values.yaml",
		"helm validate upgrade --install shop ./shop -f values.yaml",
		"helm validate shop --chart ./shop -f values.yaml",
		"validate --chart ./shop values.yaml",
		"helm validate shop ./shop 'my values.yaml' --set password=hunter2",
		"helm validate ./shop values.yaml",
		"helm validate ./shop --set user=shop password=hunter2 values.yaml",
	} {
		shown := s.advice(t, "portcullis "+typed, `\n  (portcullis .*)`)
		trial{placeholders.Replace(shown), 1, `values.yaml:1:1: error: .*4GB`}.check(t, s)
	}
}

func TestAVersionOfGitLabGetsTheVersionOfItsChart(t *testing.T) {
	s := newShell(t, program.Command(t))
	example := string(read(t, "../../examples/gitlab.yaml"))
	writeVersion := func(version string) {
		static := strings.NewReplacer("type: Patch", "type: Static", `minor: "10.3"`, "version: "+version)
		s.write(t, "gitlab.yaml", []byte(static.Replace(example)))
	}

	writeVersion("19.3.0")
	trial{"portcullis validate gitlab.yaml", 2, `19.3.0 is a version of GitLab, and its chart is 10.3.x`}.check(t, s)

	must(t, charts.WriteArchives(s.dir, "10.3.0"))
	writeVersion(s.advice(t, "portcullis validate --charts . gitlab.yaml", `its chart is ([\d.]+);`))
	trial{"portcullis render --charts . gitlab.yaml", 0, `image: .*:v19\.3\.0`}.check(t, s)
}
