package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// resource is a GitLabCore, a Siphon or an Orbit.
type resource interface {
	metav1.Object
	GetReleaseStatus() *v2alpha1.ReleaseStatus
}

func (r *reader) instance(ctx context.Context, core *v2alpha1.GitLabCore) Instance {
	in := Instance{
		Namespace: core.Namespace,
		Follows:   follows(core.Spec.Version),
		Addresses: r.addresses(core),
		Upgrade:   upgradeOf(core),
	}
	in.Backup = core.Status.LastBackup
	in.NewerPatch = core.Status.NewerPatch
	in.Release, in.Problems = r.release(ctx, v2alpha1.KindGitLabCore, core)
	r.addApproval(&in, core)
	r.addPostponedValues(&in, core)
	r.addSecrets(&in, core)
	r.addAddons(ctx, &in)
	return in
}

// missingInstances stands for the GitLabCores that add-ons wait for, so that those add-ons are shown too.
func (r *reader) missingInstances(ctx context.Context, existing []Instance) []Instance {
	var missing []Instance
	add := func(namespace, name string) {
		same := func(in Instance) bool { return in.Namespace == namespace && in.Name == name }
		if !slices.ContainsFunc(existing, same) && !slices.ContainsFunc(missing, same) {
			in := Instance{
				Release:   Release{Kind: v2alpha1.KindGitLabCore, Name: name, Phase: PhaseNotFound},
				Namespace: namespace,
			}
			r.addAddons(ctx, &in)
			missing = append(missing, in)
		}
	}
	for _, siphon := range r.siphons {
		add(siphon.Namespace, siphon.Spec.GitLabRef.Name)
	}

	for _, orbit := range r.orbits {
		add(orbit.Namespace, orbit.Spec.GitLabRef.Name)
	}

	return missing
}

// addAddons completes an instance, and orders its problems.
func (r *reader) addAddons(ctx context.Context, in *Instance) {
	add := func(kind string, addon resource, gitlab, endpoint string) {
		if addon.GetNamespace() == in.Namespace && gitlab == in.Name {
			release, problems := r.release(ctx, kind, addon)
			release.Endpoint = endpoint
			in.Addons, in.Problems = append(in.Addons, release), append(in.Problems, problems...)
		}
	}
	for i, siphon := range r.siphons {
		add(v2alpha1.KindSiphon, &r.siphons[i], siphon.Spec.GitLabRef.Name, siphon.Status.StreamName)
	}

	for i, orbit := range r.orbits {
		add(v2alpha1.KindOrbit, &r.orbits[i], orbit.Spec.GitLabRef.Name, orbit.Status.GRPCEndpoint)
	}

	if in.Problems == nil {
		in.Problems = []Problem{}
	}

	in.dropRestartAdvice()
	r.dropStartAdvice(in)
	in.order()
}

func (r *reader) release(ctx context.Context, kind string, o resource) (Release, []Problem) {
	status := o.GetReleaseStatus()
	release := Release{
		Kind:          kind,
		Name:          o.GetName(),
		Phase:         cmp.Or(string(status.Phase), "Pending"),
		Conditions:    status.Conditions,
		Version:       status.Version,
		TargetVersion: status.TargetVersion,
		GitLabVersion: status.GitLabVersion,
		Suspended:     apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionSuspended),
	}
	ready := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
	if ready != nil && ready.ObservedGeneration == o.GetGeneration() {
		release.Ready = ready.Status == metav1.ConditionTrue
		release.Reason = ready.Reason
		release.Message = ready.Message
	} else {
		release.Reason = reasonNotReconciled
	}
	if o.GetDeletionTimestamp() != nil {
		release.Phase = "Terminating"
		release.Ready = false
	}

	problems := r.problemsOf(kind, o, status.Conditions)
	fromConditions := len(problems)

	report := r.judge(ctx, kind, o)
	for _, row := range report {
		if row.IsJob() && row.State == health.Healthy {
			continue
		}
		component := componentOf(row)
		release.Components = append(release.Components, component)
		problems = withWorkloadProblem(problems, component, r.problemOf(row))
	}

	// The problems of the conditions stay in front, and those of the workloads follow, the cause first.
	slices.SortStableFunc(problems[fromConditions:], func(a, b Problem) int {
		return readiness.CompareFindings(a.workload, b.workload)
	})
	r.adviseOnDeadline(problems, report, o)
	r.escalateChangedSecret(problems, report, o)

	for i, p := range problems {
		if len(p.Commands) == 0 {
			problems[i].Commands = r.defaultCommands(p, o.GetNamespace())
		}
	}

	return release, problems
}

// ofRelease returns the objects of a resource. Those of an early operator have no label for the
// kind, and belong to a GitLabCore.
func ofRelease(objects []unstructured.Unstructured, kind string, o metav1.Object) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for i := range objects {
		key, _ := object.ReleaseOf(&objects[i])
		if key.Name == o.GetName() && objects[i].GetNamespace() == o.GetNamespace() &&
			strings.EqualFold(cmp.Or(key.Kind, v2alpha1.KindGitLabCore), kind) {
			out = append(out, &objects[i])
		}
	}
	return out
}

func (r *reader) addSecrets(in *Instance, core *v2alpha1.GitLabCore) {
	in.Secrets.References = reasonOf(core.Status.Conditions, v2alpha1.ConditionReferencesResolved)
	in.Secrets.mountMissing = in.Reason == v2alpha1.ReasonMountedSecretMissing
	in.Secrets.KeysLost = apimeta.IsStatusConditionFalse(core.Status.Conditions, v2alpha1.ConditionKeysPresent) &&
		reasonOf(core.Status.Conditions, v2alpha1.ConditionKeysPresent) != v2alpha1.ReasonSecretMissing
	at := slices.IndexFunc(r.secrets, func(s v2alpha1.GitLabSecrets) bool { return metav1.IsControlledBy(&s, core) })
	if at < 0 {
		return
	}

	secrets := &r.secrets[at]
	in.Secrets.Name, in.Secrets.Total = secrets.Name, max(len(secrets.Spec.Secrets), len(secrets.Status.Secrets))
	in.Secrets.Certificates = reasonOf(secrets.Status.Conditions, v2alpha1.ConditionCertificatesValid)
	for _, secret := range secrets.Status.Secrets {
		if secret.Ready {
			in.Secrets.Ready++
		} else {
			in.Secrets.NotReady = append(in.Secrets.NotReady, secret.Name)
		}
	}

	for _, p := range r.problemsOf(v2alpha1.KindGitLabSecrets, secrets, secrets.Status.Conditions) {
		if len(p.Commands) == 0 {
			p.Commands = r.defaultCommands(p, core.Namespace)
		}
		if p.Reason == v2alpha1.ReasonUnitsReported { // The GitLabCore only repeats it.
			in.Problems = slices.DeleteFunc(in.Problems, func(other Problem) bool {
				return other.Reason == v2alpha1.ReasonWaitingForSecrets
			})
		}
		in.Problems = append(in.Problems, p)
	}
}

// addresses returns the hosts that the release routes to webservice.
func (r *reader) addresses(core *v2alpha1.GitLabCore) []Address {
	var out []Address
	add := func(host any, source string, rules any) {
		name, _ := host.(string)
		address := (Address{Host: name, Source: source})
		if name != "" && leadsToWebservice(rules) && !slices.Contains(out, address) {
			out = append(out, address)
		}
	}
	for _, ingress := range ofRelease(r.ingresses, v2alpha1.KindGitLabCore, core) {
		rules, _ := values.At(ingress.Object, "spec", "rules").([]any)
		for _, rule := range rules {
			if rule, ok := rule.(map[string]any); ok {
				add(rule["host"], "Ingress", rule["http"])
			}
		}
	}

	for _, route := range ofRelease(r.routes, v2alpha1.KindGitLabCore, core) {
		hosts, _ := values.At(route.Object, "spec", "hostnames").([]any)
		for _, host := range hosts {
			add(host, "HTTPRoute", values.At(route.Object, "spec", "rules"))
		}
	}

	if len(out) == 0 && core.Spec.Hostname != "" {
		out = append(out, Address{Host: core.Spec.Hostname, Source: "spec.hostname"})
	}

	return out
}

func leadsToWebservice(rules any) bool {
	for at, text := range values.All[string](rules, nil) {
		if len(at) > 0 && at[len(at)-1] == "name" && strings.Contains(text, "webservice") {
			return true
		}
	}
	return false
}

func follows(v v2alpha1.VersionSpec) string {
	switch {
	case v.Minor != "":
		return fmt.Sprintf("%s of %s", v.Type, v.Minor)
	case v.Major != 0:
		return fmt.Sprintf("%s of major %d", v.Type, v.Major)
	}
	return ""
}

func reasonOf(conditions []metav1.Condition, conditionType string) string {
	if c := apimeta.FindStatusCondition(conditions, conditionType); c != nil {
		return c.Reason
	}
	return ""
}
