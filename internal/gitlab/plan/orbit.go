package plan

import (
	"context"
	"fmt"
	"maps"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ReleaseKindOrbit is what the release labels call an Orbit.
const ReleaseKindOrbit = "orbit"

const fieldSiphonRef = "spec.siphonRef.name"

// What takes the place of facts of the dependencies that are not known yet.
const (
	placeholderURL    = "https://gitlab.example.com"
	placeholderStream = "not_known_yet"
	placeholderHost   = "not-known-yet.example.com"
)

// placeholderSiphon takes the place of a Siphon that is not known yet, whole: with every value there that a Siphon gives, a
// chart that fails over a missing one fails over what a person left out.
func placeholderSiphon() *v2alpha1.Siphon {
	siphon := &v2alpha1.Siphon{}
	siphon.Spec.Sink = v2alpha1.SiphonSink{Host: placeholderHost, Database: placeholderStream}
	siphon.Spec.Queue.URL = "nats://" + placeholderHost + ":4222"
	return siphon
}

// OfOrbit makes a resource of an Orbit.
func OfOrbit(orbit *v2alpha1.Orbit) Resource { return orbitResource{orbit} }

type orbitResource struct{ *v2alpha1.Orbit }

func (r orbitResource) Object() Object { return r.Orbit }

func (r orbitResource) Release() object.ReleaseKey {
	return object.ReleaseKey{Name: r.Name, Namespace: r.Namespace, Kind: ReleaseKindOrbit}
}

func (r orbitResource) Rules(stored Object, target string) []finding.Fault {
	old, _ := stored.(*v2alpha1.Orbit)
	return rules.CheckOrbit(r.Orbit, old, target)
}

// CheckDependencies waits for the instance and the Siphon, and refuses those that Orbit cannot work with.
func (r orbitResource) CheckDependencies(in Inputs) DependencyCheck {
	if m := checkInstance(r.Spec.GitLabRef.Name, in.Dependencies); !m.Satisfied() {
		return m
	}
	if m := r.age(in); !m.Satisfied() {
		return m
	}
	if m := r.checkGitLabURL(in); !m.Satisfied() {
		return m
	}
	name, siphon := r.Spec.SiphonRef.Name, in.Dependencies.Siphon.Object
	wait := func(reason outcome.Reason, text string) DependencyCheck {
		return DependencyCheck{
			Field:   fieldSiphonRef,
			Outcome: outcome.Wait{Reason: reason, Message: text, After: dependencyInterval},
		}
	}
	switch {
	case siphon == nil:
		return wait(v2alpha1.ReasonSiphonNotFound, fmt.Sprintf("Siphon %s does not exist in this namespace", name))
	case !siphon.DeletionTimestamp.IsZero():
		return wait(v2alpha1.ReasonSiphonDeleting, fmt.Sprintf("Siphon %s is being deleted", name))
	}
	if m := r.fit(siphon); !m.Satisfied() {
		return m
	}
	switch {
	case !available(siphon.Status.ReleaseStatus):
		return wait(
			v2alpha1.ReasonSiphonNotReady,
			fmt.Sprintf("Siphon %s is not available yet%s", name, readyMessage(siphon.Status.ReleaseStatus)),
		)
	case siphon.Status.StreamName == "":
		return wait(v2alpha1.ReasonSiphonStreamPending, fmt.Sprintf("Siphon %s does not report its stream yet", name))
	}
	return satisfied()
}

// checkGitLabURL waits while the instance has a new address in its spec, and is suspended or postpones its values.
// It also waits until the instance has seen its latest edit, because only then does its status tell.
func (r orbitResource) checkGitLabURL(in Inputs) DependencyCheck {
	applied := r.Status.AppliedReferences
	if applied == nil || applied.GitLabURL == r.facts(in).GitLabURL {
		return satisfied()
	}

	core := in.Dependencies.GitLabCore.Object
	ready := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionReady)
	editUnseen := ready != nil && ready.ObservedGeneration != 0 && ready.ObservedGeneration != core.Generation
	if !editUnseen && !core.Spec.Suspend && !decision.ValuesPostponed(&core.Status) {
		return satisfied()
	}

	return DependencyCheck{Field: fieldGitLabRef, Outcome: outcome.Wait{
		Reason:  v2alpha1.ReasonGitLabNotReady,
		Message: fmt.Sprintf("GitLabCore %s has not applied its new hostname yet: see its conditions", core.Name),
		After:   dependencyInterval,
	}}
}

// age refuses an instance that is too old for Orbit.
func (r orbitResource) age(in Inputs) DependencyCheck {
	version := in.GitLabVersion()
	if version == "" || !rules.GitLabTooOld(version) {
		return satisfied()
	}
	mismatch := fmt.Sprintf("GitLabCore %s runs GitLab %s, and Orbit needs %s or later",
		r.Spec.GitLabRef.Name, version, rules.OrbitOldestGitLab)
	return refuseDependency(fieldGitLabRef, v2alpha1.ReasonGitLabTooOld, mismatch, "upgrade the instance first")
}

// fit refuses a Siphon that Orbit cannot use.
func (r orbitResource) fit(siphon *v2alpha1.Siphon) DependencyCheck {
	switch {
	case siphon == nil:
	case siphon.Spec.GitLabRef.Name != r.Spec.GitLabRef.Name:
		mismatch := fmt.Sprintf("Siphon %s belongs to GitLabCore %s and this Orbit to GitLabCore %s",
			siphon.Name, siphon.Spec.GitLabRef.Name, r.Spec.GitLabRef.Name)
		return refuseDependency(
			fieldSiphonRef,
			v2alpha1.ReasonGitLabMismatch,
			mismatch,
			"name a Siphon of the same instance",
		)
	case siphon.Spec.Queue.Auth != nil:
		return refuseDependency(fieldSiphonRef, v2alpha1.ReasonSiphonUsesCredentials,
			"Siphon "+siphon.Name+" sets spec.queue.auth, and Orbit cannot log in to NATS",
			"use a NATS without credentials, or with client certificates (spec.queue.tls)")
	}
	return satisfied()
}

func (r orbitResource) dependencyWarnings(in Inputs) []finding.Fault {
	return slices.Concat(
		missingWarnings(in.Dependencies.GitLabCore.Presence, fieldGitLabRef, "GitLabCore "+r.Spec.GitLabRef.Name),
		missingWarnings(in.Dependencies.Siphon.Presence, fieldSiphonRef, "Siphon "+r.Spec.SiphonRef.Name),
		mismatchWarnings(r.age(in)), mismatchWarnings(r.fit(in.Dependencies.Siphon.Object)),
		r.plainDatalakeFaults(in), r.missingEndpointWarnings(in),
	)
}

// missingEndpointWarnings warns if GitLab names an Orbit that serves no TLS. Such an Orbit reports no endpoint, so
// GitLab runs without it while both resources are Ready.
func (r orbitResource) missingEndpointWarnings(in Inputs) []finding.Fault {
	core := in.Dependencies.GitLabCore.Object
	if core == nil || core.Spec.OrbitRef == nil || core.Spec.OrbitRef.Name != r.Name {
		return nil
	}

	layers, err := r.layers(in)
	if err != nil {
		return nil // Composing the values reports this error.
	}
	if endpoint, _ := derive.Endpoint(r.Orbit, values.Merge(layers...)); endpoint != "" {
		return nil
	}

	message := fmt.Sprintf("without TLS, GitLabCore %s loses this Orbit: its spec.orbitRef needs a tls:// endpoint",
		core.Name)
	remedy := "set spec.tls.secretName, and leave the chart value tls.enabled unset"
	if r.Spec.TLS == nil {
		remedy = "set spec.tls.secretName; if TLS ends in front of Orbit, remove spec.orbitRef from the GitLabCore, " +
			"and set its chart value global.appConfig.orbit"
	}
	return []finding.Fault{
		chartcheck.Fault(finding.Warning, finding.NeighbourUnfit, "spec.tls", message).Advise(remedy),
	}
}

func (orbitResource) missing() string                 { return "the resources in spec.gitlabRef and spec.siphonRef" }
func (orbitResource) chart() string                   { return "orbit" }
func (r orbitResource) version() v2alpha1.VersionSpec { return r.Spec.Version.Spec() }
func (r orbitResource) running() version.Running {
	return version.Running{Version: r.Status.RanVersion()}
}
func (orbitResource) steps(string, []string) ([]string, error) { return nil, nil }
func (r orbitResource) spec() any                              { return r.Spec }
func (orbitResource) valuesFrom() []v2alpha1.ValuesReference   { return nil }

func (orbitResource) check(e values.Effective, defaults func() map[string]any) []finding.Fault {
	indexer, _ := defaults()["indexer"].(map[string]any)
	pools, _ := indexer["pools"].(map[string]any)
	return slices.Concat(
		rules.OrbitValues(e, slices.Sorted(maps.Keys(pools))...),
		gitlabchart.HostValues(e),
		orbitPortWarnings(e),
	)
}

// derived holds what the values take from the dependencies and nothing else of them, so that it is the same from a record.
func (r orbitResource) derived(in Inputs) any {
	facts := r.facts(in)
	return struct {
		v2alpha1.OrbitReferences
		PodMonitors, PrometheusRules bool
	}{references(facts), facts.PodMonitors, facts.PrometheusRules}
}

// OrbitReferences is what an Orbit takes from its dependencies, to be recorded.
func OrbitReferences(in Inputs) *v2alpha1.OrbitReferences {
	orbit, ok := in.Resource.(orbitResource)
	if !ok {
		return nil
	}
	taken := references(orbit.facts(in))
	return &taken
}

func references(facts derive.OrbitFacts) v2alpha1.OrbitReferences {
	spec := facts.Siphon.Spec
	return v2alpha1.OrbitReferences{
		GitLabURL: facts.GitLabURL, StreamName: facts.StreamName, QueueURL: spec.Queue.URL, QueueTLS: spec.Queue.TLS,
		DatalakeHost: spec.Sink.Host, DatalakeDatabase: spec.Sink.Database,
	}
}

// recorded are the facts that a record holds.
func recorded(from v2alpha1.OrbitReferences) derive.OrbitFacts {
	siphon := &v2alpha1.Siphon{}
	siphon.Spec.Queue = v2alpha1.SiphonQueue{URL: from.QueueURL, TLS: from.QueueTLS}
	siphon.Spec.Sink = v2alpha1.SiphonSink{Host: from.DatalakeHost, Database: from.DatalakeDatabase}
	return derive.OrbitFacts{GitLabURL: from.GitLabURL, StreamName: from.StreamName, Siphon: siphon}
}

func (r orbitResource) placeholders(in Inputs) []placeholder {
	if in.Dependencies.Recorded != nil {
		return nil
	}
	var out []placeholder
	if !in.Dependencies.Instance.Known {
		out = append(out, placeholder{field: "spec.gitlabRef", marks: []string{placeholderURL}})
	}
	if siphon := in.Dependencies.Siphon.Object; siphon == nil || siphon.Status.StreamName == "" {
		out = append(
			out,
			placeholder{
				field: "spec.siphonRef",
				marks: []string{placeholderStream, placeholderHost},
				more:  siphon == nil,
			},
		)
	}
	return out
}

func (r orbitResource) dependencies(ctx context.Context, facts Facts) (Dependencies, error) {
	n, err := withInstance(ctx, facts, r.Namespace, r.Spec.GitLabRef)
	if err != nil || r.Spec.SiphonRef.Name == "" {
		return n, err
	}
	n.Siphon, err = find[v2alpha1.Siphon](ctx, facts, r.Namespace, r.Spec.SiphonRef.Name, "spec.siphonRef")
	return n, err
}

func (r orbitResource) facts(in Inputs) derive.OrbitFacts {
	facts := derive.OrbitFacts{
		GitLabURL:  placeholderURL,
		StreamName: placeholderStream,
		Siphon:     in.Dependencies.Siphon.Object,
	}
	if in.Dependencies.Instance.Known {
		facts.GitLabURL = settings.New(in.Dependencies.Instance.Effective, nil).URL()
	}
	if facts.Siphon == nil {
		facts.Siphon = placeholderSiphon()
	} else if stream := facts.Siphon.Status.StreamName; stream != "" {
		facts.StreamName = stream
	}
	if in.Dependencies.Recorded != nil {
		facts = recorded(in.Dependencies.Recorded.Orbit)
	}
	facts.PodMonitors, facts.PrometheusRules = in.Capabilities.monitoring(
		"PodMonitor",
	), in.Capabilities.monitoring(
		"PrometheusRule",
	)
	return facts
}

func (r orbitResource) layers(in Inputs) ([]values.Layer, error) {
	layers, err := derive.Orbit(r.Orbit, r.facts(in))
	if err != nil {
		return nil, fmt.Errorf("derive the values of Orbit %s: %w", r.Name, err)
	}
	return layers, nil
}
