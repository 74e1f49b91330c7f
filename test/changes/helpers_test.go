package changes

import (
	"regexp"
	"testing"
)

// verdict is an exit code with a pattern that the output has, and one that it lacks.
type verdict struct {
	files      Files
	code       int
	has, lacks string
}

func (v verdict) check(t *testing.T) {
	t.Helper()
	t.Parallel()
	out, code := Run(t, v.files.Write(t), "validate")
	if code != v.code || !regexp.MustCompile(v.has).MatchString(out) || v.lacks != "" && regexp.MustCompile(v.lacks).MatchString(out) {
		t.Errorf("want exit code %d with /%s/ and without /%s/, got %d:\n%s", v.code, v.has, v.lacks, code, out)
	}
}

const anyFinding = `: (error|warning): `

// expectation names the findings of a run by severity and code, in their order, and a pattern that the output must have.
type expectation struct {
	files      Files
	want, text string
}

func (e expectation) check(t *testing.T, out string) {
	t.Helper()
	if got := Findings(out); got != e.want || !regexp.MustCompile(e.text).MatchString(out) {
		t.Errorf("got %q, want %q and /%s/\n%s", got, e.want, e.text, out)
	}
}

const (
	prune     = "syncPolicy: {automated: {prune: true}}"
	finalizer = ", finalizers: [resources-finalizer.argocd.argoproj.io]"
	keep      = ", annotations: {helm.sh/resource-policy: keep}"
)

var (
	application = Application
	configMap   = ConfigMap
)
