//go:build bridge

package objects_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// admissionCase is an object with the severity and field of its finding. With an old object it is an update.
type admissionCase struct{ old, object, severity, field string }

func admissionCases() []admissionCase {
	deployment := func(metadata, replicas, image string) string {
		return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {%s}, spec: {replicas: %s, selector: {matchLabels: {app: a}},
			template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: "a:1"}, {name: b, image: %q}]}}}}`, metadata, replicas, image)
	}
	core := func(kind, metadata, rest string) string {
		return fmt.Sprintf(`{apiVersion: v1, kind: %s, metadata: {namespace: prod, %s}, %s}`, kind, metadata, rest)
	}
	role := func(metadata string) string {
		return `{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {` + metadata + `}}`
	}
	mouse := func(name, spec string) string {
		return `{apiVersion: example.com/v1, kind: Mouse, metadata: {namespace: dev, name: ` + name + `}, spec: ` + spec + `}`
	}
	const pullPolicy = "spec.template.spec.containers[1].imagePullPolicy"
	return []admissionCase{
		{object: deployment("name: within, namespace: prod", "5", "b:1")},
		{object: deployment("name: default-replicas, namespace: dev", "null", "b:1")},
		{object: deployment("name: beyond, namespace: dev", "2", "b:1"), severity: "error", field: "spec.replicas"},
		{object: deployment("name: no-parameter, namespace: default", "9", "b")},
		{object: deployment("name: latest, namespace: prod", "1", "b"), severity: "error", field: pullPolicy},
		{object: deployment("name: warned, namespace: dev", "1", "b"), severity: "warning", field: pullPolicy},
		{object: deployment("name: excluded, namespace: prod", "1", "b")},
		{object: deployment("name: legacy-app, namespace: prod", "1", "b")},
		{object: deployment("name: labelled, namespace: prod, labels: {exempt: a}", "1", "b")},
		{object: core("Service", "name: http", "spec: {ports: [{port: 80}]}")},
		{object: core("Service", "name: telnet", "spec: {ports: [{port: 23}]}"), severity: "error", field: "spec.ports[0].targetPort"},
		{object: core("ServiceAccount", "name: own, labels: {team: shop}", "")},
		{object: core("ServiceAccount", "name: foreign, labels: {team: bank}", ""), severity: "error", field: "metadata.labels.team"},
		{object: core("ServiceAccount", "name: unlabelled, labels: {app: a}", ""), severity: "error", field: "metadata.labels.team"},
		{object: core("Secret", "name: no-token", "stringData: {other: a}")},
		{object: core("Secret", "name: short", "stringData: {token: abc}"), severity: "error", field: "data.token"},
		{object: role("name: reviewed-admin, annotations: {reviewed: 'yes'}")},
		{object: role("name: new-admin, annotations: {reviewed: 'no'}"), severity: "error", field: "metadata.name"},
		{object: role("name: failing-condition"), severity: "error"},
		{object: mouse("three", "{buttons: 3}")},
		{object: mouse("defaulted", "{}"), severity: "error", field: "spec.buttons"},
		{
			old:    core("ServiceAccount", "name: token, labels: {team: shop}", "automountServiceAccountToken: false"),
			object: core("ServiceAccount", "name: token, labels: {team: shop}", "automountServiceAccountToken: true"), severity: "error", field: "automountServiceAccountToken",
		},
		{old: core("Service", "name: edited", "spec: {ports: [{port: 80}]}"), object: core("Service", "name: edited", "spec: {ports: [{port: 22}]}")},
		{
			old:    deployment("name: no-longer-exempt, namespace: prod, labels: {exempt: a}", "1", "b"),
			object: deployment("name: no-longer-exempt, namespace: prod", "1", "b"), severity: "error", field: pullPolicy,
		},
		{old: deployment("name: keeps-default, namespace: prod", "1", "b:1"), object: deployment("name: keeps-default, namespace: prod", "1", "b")},
	}
}

type policyWarnings struct{ seen bool }

func (w *policyWarnings) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	w.seen = w.seen || strings.Contains(text, "ValidatingAdmissionPolicy")
}

func TestAdmissionPoliciesAgreeWithTheServer(t *testing.T) {
	g, server := gomega.NewWithT(t), world.Start(t)
	warnings, config := &policyWarnings{}, rest.CopyConfig(server.Config)
	config.WarningHandlerWithContext = warnings
	live := server.Connect(t, config)
	apply := func(text string, options ...client.ApplyOption) error {
		return live.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(parse(text)), append(options, client.FieldOwner("test"))...)
	}
	policies, cases := string(must(os.ReadFile("testdata/admission/policies.yaml"))), admissionCases()
	for document := range strings.SplitSeq(policies, "---\n") {
		g.Expect(apply(document)).To(gomega.Succeed())
	}
	// The binding of mice is the last one, so all are in effect once it is.
	g.Eventually(func() error {
		return apply(`{apiVersion: example.com/v1, kind: Mouse, metadata: {namespace: dev, name: probe}, spec: {}}`, client.DryRunAll)
	}, time.Minute, 100*time.Millisecond).Should(gomega.MatchError(gomega.ContainSubstring("denied request")))

	before, after := []string{policies}, []string{policies}
	for _, c := range cases {
		if after = append(after, string(must(yaml.Marshal(parse(c.object))))); c.old != "" {
			before = append(before, string(must(yaml.Marshal(parse(c.old)))))
			g.Expect(apply(c.old)).To(gomega.Succeed())
		}
	}
	found := admissionFindings(t, strings.Join(before, "---\n"), strings.Join(after, "---\n"))
	for _, c := range cases {
		name, answer := parse(c.object).GetName(), ""
		warnings.seen = false
		if err := apply(c.object, client.DryRunAll); err != nil {
			g.Expect(err).To(gomega.MatchError(gomega.ContainSubstring("ValidatingAdmissionPolicy")))
			answer = "error"
		} else if warnings.seen {
			answer = "warning"
		}
		if got := found[name]; answer != c.severity || got.Severity != c.severity || got.Field != c.field {
			t.Errorf("%s: the server answers %q and we %q at %q (%s); want %q at %q", name, answer, got.Severity, got.Field, got.Message, c.severity, c.field)
		}
	}
}

// admissionFindings compares two revisions of one file, and returns the findings of policies by the name of their object.
func admissionFindings(t *testing.T, before, after string) map[string]report.Line {
	t.Helper()
	g, dir := gomega.NewWithT(t), t.TempDir()
	for folder, text := range map[string]string{"old": before, "new": after} {
		g.Expect(os.Mkdir(filepath.Join(dir, folder), 0o700)).To(gomega.Succeed())
		g.Expect(os.WriteFile(filepath.Join(dir, folder, "all.yaml"), []byte(text), 0o600)).To(gomega.Succeed())
	}
	var out bytes.Buffer
	cli.Run(t.Context(), cli.Env{
		Stdout: &out, Stderr: os.Stderr, WorkingDir: dir, DirFS: os.DirFS,
		Lookup: func(string) (string, bool) { return "", false },
	}, []string{"validate", "-o", "json", "--base", filepath.Join(dir, "old"), filepath.Join(dir, "new")})
	var result struct{ Results []report.Line }
	g.Expect(json.Unmarshal(out.Bytes(), &result)).To(gomega.Succeed())
	found := map[string]report.Line{}
	for _, line := range result.Results {
		if line.Code == finding.AdmissionDenied {
			found[line.Resource.Name] = line
		}
	}
	return found
}
