//go:build bridge

package offline

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Resource returns the GitLabCore as YAML. It refers to a Secret for the values that hold credentials.
func (i *Import) Resource() ([]byte, error) {
	inline, secret := i.split()
	var references []v2alpha1.ValuesReference
	if i.flux != nil {
		references = slices.Clone(i.flux.references)
	}
	if len(secret.Values()) > 0 {
		references = append(references, v2alpha1.ValuesReference{
			Kind: v2alpha1.ValuesReferenceSecret,
			Name: i.secretName(),
		})
	}

	text, err := yaml.Marshal(i.resource(inline, references))
	if err != nil {
		return nil, fmt.Errorf("encode the GitLabCore: %w", err)
	}

	return text, nil
}

// Secret returns that Secret as YAML.
func (i *Import) Secret() ([]byte, error) {
	_, secret := i.split()
	content, err := yaml.Marshal(secret.Values())
	if err != nil {
		return nil, fmt.Errorf("encode the secret values: %w", err)
	}

	text, err := yaml.Marshal(corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{
			Name:        i.secretName(),
			Namespace:   i.from.Namespace,
			Annotations: map[string]string{"operator.gitlab.com/config-source": "true"},
		},
		Data: map[string][]byte{"values.yaml": content},
	})
	if err != nil {
		return nil, fmt.Errorf("encode the Secret: %w", err)
	}

	return text, nil
}

// Report describes the findings, what adopting the release changes, and the remaining steps.
func (i *Import) Report() string {
	var out strings.Builder
	section := func(title string, lines []string) {
		if len(lines) > 0 {
			out.WriteString(title + "\n")
			for _, line := range lines {
				out.WriteString("  " + report.Plain(line) + "\n")
			}
			out.WriteString("\n")
		}
	}
	section("Findings:", i.findingLines())
	section(
		"Added to the values, because the operator's default differs from the chart's:",
		linesOf(i.pinned, func(l values.Leaf) string {
			return l.Path.String() + ": " + values.Masked(l.Path, l.Value)
		}),
	)
	section("Changed by the operator's overrides and defaults:", linesOf(i.overrides, func(c valueChange) string {
		if i.flux != nil {
			c.from = i.flux.secrets.Clean(c.from)
		}
		return c.path.String() + ": " + c.from + " -> " + c.to
	}))
	if _, secret := i.split(); len(secret.Values()) > 0 {
		section(
			"Moved to Secret "+i.secretName()+", because they look like credentials:",
			linesOf(secret.Leaves(), func(l values.Leaf) string {
				return l.Path.String()
			}),
		)
	}

	section("Objects:", i.objectLines())
	section("Steps:", i.steps())
	return out.String()
}

func linesOf[T any](items []T, line func(T) string) []string {
	out := make([]string, len(items))
	for n, item := range items {
		out[n] = line(item)
	}
	return out
}

func (i *Import) findingLines() []string {
	// Helm has created the RBAC that ObjectSkipped asks for, and overrides have a section of their own.
	shown := slices.DeleteFunc(slices.Clone(i.findings), func(f finding.Fault) bool {
		return f.Severity == finding.Warning && (f.Code == finding.ObjectSkipped || f.Code == finding.OverriddenValue)
	})
	lines := linesOf(shown, func(f finding.Fault) string {
		return fmt.Sprintf("%s: %s: %s: %s [%s]", i.locate(f.Field), f.Severity, f.Field, f.Text(), f.Code)
	})
	if i.flux != nil {
		lines = linesOf(lines, i.flux.secrets.Clean)
		lines = append(lines, linesOf(i.flux.warnings, func(w string) string {
			return i.flux.document.FileLine() + ": warning: " + w
		})...)
	}
	if i.computed {
		lines = append(
			lines,
			i.from.File+": warning: computed values carry this chart's defaults into every upgrade; run helm get values without --all",
		)
	}

	return lines
}

func (i *Import) objectLines() []string {
	unknown := strings.Join(i.unknownInputs(), ", ")
	switch {
	case i.before != nil:
	case i.after.Rendered != nil && i.flux != nil && len(i.flux.postRender.Steps) > 0:
		return []string{
			"not compared: spec.postRenderers cannot be applied here; every workload whose pods they change restarts",
		}
	case unknown != "" && !i.Refused():
		return []string{"not compared: the chart does not render without the values of " + unknown}
	default:
		return []string{
			"not compared: the chart does not render with these values; check --chart-version, --kube-version and --api-versions",
		}
	}

	var lines, restarts []string
	for _, c := range compareReleases(i.before, i.after) {
		name := c.Kind + " " + c.Name
		switch c.Change {
		case diff.Added:
			lines = append(lines, "added      "+name)
		case diff.Changed:
			lines = append(lines, "changed    "+name+": "+strings.Join(c.Fields, ", "))
		default:
			lines = append(lines, "unmanaged  "+name)
		}

		if c.Kind != "Job" && slices.ContainsFunc(c.Fields, func(f string) bool {
			return strings.HasPrefix(f, "spec.template")
		}) {
			restarts = append(restarts, name)
		}
	}

	lines = append(lines, "Unmanaged objects, RBAC and CRDs stay in the cluster, but are no longer updated.")
	if len(restarts) > 0 {
		lines = append(lines, "These workloads restart: "+strings.Join(restarts, ", "))
	}

	switch {
	case unknown != "":
		return append(lines, "Compared without the values of "+unknown+", so further objects may change and restart.")
	case len(restarts) == 0:
		return append(lines, "No workload restarts.")
	}

	return lines
}

func (i *Import) steps() []string {
	var steps []step
	if i.Refused() {
		steps = append(
			steps,
			step{text: "Fix the errors above and import again: the operator would refuse this resource."},
		)
	}

	steps = append(steps, step{text: "Back up the instance and its Secrets."})
	if i.flux != nil {
		steps = slices.Concat(steps, i.firstCommit(), i.preparations(), i.secondCommit())
	} else {
		steps = append(
			steps,
			step{
				text: "Stop whatever runs Helm. If that is Flux, import its HelmRelease instead: deleting one can uninstall the release.",
			},
		)
		steps = append(steps, i.preparations()...)
		steps = append(
			steps,
			step{"Apply the GitLabCore, and wait:", []string{i.waitCommand()}},
			i.deleteRecord(i.from.Namespace),
		)
	}

	var lines []string
	for n, s := range steps {
		lines = append(lines, fmt.Sprintf("%d. %s", n+1, s.text))
		lines = append(lines, linesOf(s.details, func(detail string) string { return "     " + detail })...)
	}

	return append(
		lines,
		"Never run helm uninstall, upgrade or rollback on it: uninstalling deletes the running objects and the chart's volume claims.",
	)
}

// preparations create what the GitLabCore needs beside it.
func (i *Import) preparations() []step {
	var steps []step
	kubectl := "kubectl -n " + i.from.Namespace
	if account := i.jobAccount(); account != "" {
		steps = append(steps, step{
			"Create the ServiceAccount of the chart's Secrets Job, unless it exists:",
			[]string{
				kubectl + " create serviceaccount " + account,
				kubectl + " create role " + account + " --verb=get,list,create,patch --resource=secrets",
				fmt.Sprintf(
					"%[1]s create rolebinding %[2]s --role=%[2]s --serviceaccount=%[3]s:%[2]s",
					kubectl,
					account,
					i.from.Namespace,
				),
			},
		})
	}
	if _, secret := i.split(); len(secret.Values()) > 0 {
		steps = append(
			steps,
			step{
				"Create Secret " + i.secretName() + ": repeat this command with",
				[]string{"--print-secret | kubectl create -f -"},
			},
		)
	}
	return steps
}

// jobAccount returns the ServiceAccount of the shared-secrets Job, or "" if the chart has no such Job.
func (i *Import) jobAccount() string {
	enabled, _ := i.after.Effective.Lookup(values.Path{"shared-secrets", "enabled"})
	hasJob := enabled != false && !i.Refused() // Without a render, which unknown values can prevent, the step is kept.
	if i.after.Rendered != nil {
		hasJob = slices.ContainsFunc(i.after.Manifest().Objects, func(s lint.Staged) bool {
			return s.Object.GetKind() == "Job" && strings.Contains(s.Object.GetName(), "shared-secrets")
		})
	}
	if !hasJob {
		return ""
	}

	value, _ := i.after.Effective.Lookup(values.Path{"shared-secrets", "serviceAccount", "name"})
	if account, _ := value.(string); isObjectName(account) {
		return account
	}

	return ""
}
