package changechecks_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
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

func expectOfChanges(t *testing.T, cases map[string]expectation) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := Run(t, c.files.Write(t), "validate")
			c.check(t, out)
		})
	}
}

const (
	prune      = "syncPolicy: {automated: {prune: true}}"
	finalizer  = ", finalizers: [resources-finalizer.argocd.argoproj.io]"
	keep       = ", annotations: {helm.sh/resource-policy: keep}"
	createOnly = ", annotations: {kustomize.toolkit.fluxcd.io/ssa: IfNotPresent}"
)

func plain(manifest, spec string) Files {
	return Flux("", "").With(Files{"apps/plain.yaml": manifest, "clusters/prod/apps.yaml": Kustomization("apps", "./apps", spec)})
}

func removed(text string) string { return "<<" + text + "|>>" }

const (
	lost, atRisk, notDeployed = "error DataLoss", "warning DataLoss", "warning ChartNotDeployed"
	afterParent               = ", dependsOn: [{name: flux-system}]"
)

func runStepCases(t *testing.T, cases map[string]outcome) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := Run(t, c.files.Write(t), "validate")
			var got []string
			for _, found := range regexp.MustCompile(`(?m): (error|warning): .* \[(DataLoss|UpdateRefused|ChartNotDeployed|SpecNotApplied|SchemaViolation)\]$`).FindAllStringSubmatch(out, -1) {
				got = append(got, found[1]+" "+found[2])
			}
			if strings.Join(got, ", ") != c.want || !regexp.MustCompile(c.text).MatchString(out) || strings.Contains(out, "CheckFailed") {
				t.Errorf("want %q with %q:\n%s", c.want, c.text, out)
			}
		})
	}
}

func added(text string) string { return "<<|" + text + ">>" }

func dataClaim(metadata string) string { return Claim("data, namespace: web"+metadata, "1Gi", "") }

func filler(name string) string { return Object("v1", "ConfigMap", name+", namespace: web", "") }

// fluxApps returns a cluster whose Kustomization apps applies some manifests.
func fluxApps(spec, manifests string) Files {
	return Files{
		"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", ""),
		"clusters/prod/apps.yaml": Kustomization("apps", "./apps", spec), "apps/all.yaml": filler("apps") + manifests,
	}
}

type outcome struct {
	files Files
	// want lists the severity and code of each finding, and text is a part of the output or, for runStepCases, a pattern.
	want, text string
}

func expectOutcomes(t *testing.T, cases map[string]outcome) {
	t.Helper()
	line := regexp.MustCompile(`(?m): (error|warning): .*\[(\w+)\]$`)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := Run(t, c.files.Write(t), "validate")
			var got []string
			for _, m := range line.FindAllStringSubmatch(out, -1) {
				// Most cases start an upgrade with a value that no template reads, and none creates its namespace.
				if m[2] != "UnknownValue" && m[2] != "NamespaceMissing" {
					got = append(got, m[1]+" "+m[2])
				}
			}
			if strings.Join(got, ", ") != c.want || !strings.Contains(out, c.text) {
				t.Errorf("want %q with %q, got:\n%s", c.want, c.text, out)
			}
		})
	}
}

func onlyIf(condition, manifest string) string {
	return "{{- if " + condition + " }}\n" + manifest + "{{- end }}\n"
}

func annotations(entries string) string { return ", annotations: {" + entries + "}" }

// fixedJob returns a Job that the change leaves as it is.
func fixedJob(metadata string) string { return strings.Replace(Job(metadata, ""), "<<1|2>>", "1", 1) }

// expectExactly compares all findings, and the exit code.
func expectExactly(t *testing.T, cases map[string]outcome) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, code := Run(t, c.files.Write(t), "validate")
			if Findings(out) != c.want || !strings.Contains(out, c.text) || code != min(1, strings.Count(c.want, "error")) {
				t.Errorf("want %q with %q; exit code %d:\n%s", c.want, c.text, code, out)
			}
		})
	}
}
