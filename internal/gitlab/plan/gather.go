package plan

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxReferences is how many entries the definition allows in spec.chart.valuesFrom.
const maxReferences = 32

// Gather asks for every fact a plan depends on. Its error says that a fact could not be asked for; what the facts
// themselves lack is part of Inputs.
func Gather(ctx context.Context, facts Facts, resource Resource, settings derive.Settings) (Inputs, error) {
	in := Inputs{Resource: resource, Settings: settings, Audience: facts.Audience()}
	in, err := in.withFetchedTarget(ctx, facts)
	if err != nil {
		return Inputs{}, err
	}
	return in.withOtherFacts(ctx, facts)
}

// withOtherFacts adds every fact but the version and its charts.
func (in Inputs) withOtherFacts(ctx context.Context, facts Facts) (Inputs, error) {
	resource := in.Resource
	namespace := resource.Object().GetNamespace()

	var budget values.Budget
	for i, ref := range resource.valuesFrom() {
		if i == maxReferences {
			break // The definition refuses a longer list, and reading it would take its time all the same.
		}
		if !readable(ref) {
			// It keeps its place in the list, so that the fields of the others keep their index.
			in.References = append(in.References, Referenced{Reference: derive.Reference{Missing: true}})
			continue
		}
		r, err := reference(ctx, facts, namespace, i, ref, &budget)
		if err != nil {
			return Inputs{}, err
		}
		in.References = append(in.References, r)
	}

	return in.withSurroundings(ctx, facts)
}

// withSurroundings adds the facts about the cluster and about the objects that the spec and its values name.
func (in Inputs) withSurroundings(ctx context.Context, facts Facts) (Inputs, error) {
	resource := in.Resource
	in.Missing = missingObjects(ctx, facts, resource)
	in.SecretFaults = secretFaults(ctx, facts, in)

	var err error
	if in.Dependencies, err = resource.dependencies(ctx, facts); err != nil {
		return Inputs{}, err
	}
	if in.Capabilities, err = facts.Capabilities(ctx); err != nil {
		return Inputs{}, fmt.Errorf("read what the cluster serves: %w", err)
	}
	policies, err := facts.Policies(ctx, resource.Object().GetNamespace())
	if err != nil {
		return Inputs{}, fmt.Errorf("read the policies: %w", err)
	}
	in.Policies = policies.For(target(resource))
	return in, nil
}

// withTarget resolves the version that the resource asks for, and opens the charts on the way to it.
func (in Inputs) withTarget(ctx context.Context, facts Facts) (Inputs, error) {
	var err error
	if spec := in.Resource.version(); spec.Type != v2alpha1.VersionStatic {
		in.Target, in.VersionErr = follow(facts, in.Resource, spec)
	} else if in.Target, in.VersionErr, err = resolve(ctx, facts, in.Resource.Object().GetNamespace(), spec); err != nil {
		return Inputs{}, err
	}
	if in.Target == "" {
		return in, nil
	}
	return in.withChart(facts, in.Target)
}

// At returns the inputs for another chart version, with everything else as it was gathered. The reconciler keeps the
// running version with it when the asked-for one is refused.
func (in Inputs) At(facts Facts, target string) (Inputs, error) {
	in.Target, in.VersionErr = target, nil
	return in.withChart(facts, target)
}

func (in Inputs) withChart(facts Facts, target string) (Inputs, error) {
	var err error
	if in.Chart, in.ChartErr, err = open(facts, in.Resource, target); err != nil {
		return Inputs{}, err
	}
	if _, missing := errors.AsType[*chart.NotFoundError](in.ChartErr); missing {
		in.ChartErr = withChartHint(facts, in.Resource, target, in.ChartErr)
	}
	in.Path, in.PathErr, err = path(facts, in.Resource, target)
	return in, err
}

// open returns a chart, or why it cannot be had. The last error says that the question could not be asked.
func open(facts Facts, resource Resource, version string) (opened *chart.Chart, missing, err error) {
	ref := chart.Ref{Name: resource.chart(), Version: version}
	opened, err = facts.Chart(ref)
	if err == nil {
		return opened, nil, nil
	}
	_, notFound := errors.AsType[*chart.NotFoundError](err)
	_, pending := errors.AsType[*chart.PendingError](err)
	if notFound || pending {
		return nil, err, nil
	}
	return nil, nil, fmt.Errorf("open chart %s: %w", ref, err)
}

// follow resolves a type that follows releases. As long as the versions of a repository are not known, only an upgrade under way
// has a target.
func follow(facts Facts, resource Resource, spec v2alpha1.VersionSpec) (string, error) {
	released, unread := facts.Versions(resource.chart())
	running := resource.running()
	target, err := version.Follow(spec, released, running)
	if unread != nil && (target == "" || target != running.Target) {
		return "", unread
	}
	if unreleased, ok := errors.AsType[*version.UnreleasedError](err); ok {
		err = withChartHint(facts, resource, unreleased.Wanted, err)
	}
	return target, err
}

// resolve returns the target, or why the object names none, or why that could not be found out.
func resolve(
	ctx context.Context,
	facts Facts,
	namespace string,
	spec v2alpha1.VersionSpec,
) (target string, verdict, err error) {
	var referenced version.Referenced
	if ref := spec.VersionRef; ref != nil && ref.Name != "" && spec.Version == "" {
		content, err := facts.ConfigMap(ctx, namespace, ref.Name)
		if err != nil {
			return "", nil, fmt.Errorf("read ConfigMap %s for the version: %w", ref.Name, err)
		}
		referenced = version.Referenced{
			Unknown: content.Presence == Unknown,
			Found:   content.Presence == Present,
			Data:    content.Data,
		}
	}
	target, verdict = version.Resolve(spec, referenced)
	return target, verdict, nil
}

// readable reports whether an entry names something to read. One that does not is refused by the definition, and a second
// fault about it would only be in the way.
func readable(ref v2alpha1.ValuesReference) bool {
	return ref.Name != "" &&
		(ref.Kind == v2alpha1.ValuesReferenceConfigMap || ref.Kind == v2alpha1.ValuesReferenceSecret)
}

func reference(
	ctx context.Context, facts Facts, namespace string, index int, ref v2alpha1.ValuesReference, budget *values.Budget,
) (Referenced, error) {
	read := facts.ConfigMap
	if ref.Kind == v2alpha1.ValuesReferenceSecret {
		read = facts.Secret
	}
	out := emptyReference(index, ref)
	content, err := read(ctx, namespace, ref.Name)
	if err != nil {
		return Referenced{}, fmt.Errorf("read %s %s for chart values: %w", ref.Kind, ref.Name, err)
	}
	out.Identity, out.Unread = content.Identity, content.Presence == Unknown || content.Presence == Deferred
	if content.Presence == Deferred {
		return out, nil
	}
	text, problem := usable(content, ref)
	if problem != "" {
		out.Problem, out.Closed = problem, content.Presence == Present && !allowed(content, ref.Kind)
		if out.Closed {
			out.Fix = allowFix(namespace, ref)
		}
		return out, nil
	}
	return out.withText(text, budget), nil
}

// emptyReference returns an entry of spec.chart.valuesFrom that gives no values yet.
func emptyReference(index int, ref v2alpha1.ValuesReference) Referenced {
	return Referenced{
		Reference: derive.Reference{
			Kind: string(ref.Kind), Name: ref.Name, Key: ref.Key(),
			Sensitive: ref.Kind == v2alpha1.ValuesReferenceSecret,
			Missing:   true,
		},
		Field:    fmt.Sprintf("spec.chart.valuesFrom[%d]", index),
		Optional: ref.Optional,
	}
}

// withText returns the entry with the values of a YAML document, or with the reason why the document has none.
func (r Referenced) withText(text string, budget *values.Budget) Referenced {
	tree, err := budget.Decode([]byte(text))
	if err != nil {
		// The decoder's errors never quote the document, so this sentence is safe for a Secret too.
		r.Problem, r.Invalid = fmt.Sprintf("key %s of %s %s %s", r.Key, r.Kind, r.Name, err), true
		r.Fix = finding.Fix{Do: values.SyntaxRemedy(err)}
		return r
	}

	r.Tree, r.Missing = tree, false
	r.text = text
	r.repeated = values.Duplicates([]byte(text))
	r.unreadPart = values.FindUnread([]byte(text), values.FirstDocument)
	return r
}

// usable returns the text of a reference, or what keeps it from being read.
func usable(content Content, ref v2alpha1.ValuesReference) (text, problem string) {
	switch {
	case content.Presence == Unknown:
		return "", fmt.Sprintf("%s %s was not read, so its values are not checked", ref.Kind, ref.Name)
	case content.Presence == Missing:
		return "", fmt.Sprintf("%s %s does not exist", ref.Kind, ref.Name)
	case !allowed(content, ref.Kind):
		return "", fmt.Sprintf("%s %s is not allowed as a source of chart values", ref.Kind, ref.Name)
	}
	text, ok := content.Data[ref.Key()]
	if !ok {
		return "", fmt.Sprintf("%s %s has no key %s", ref.Kind, ref.Name, ref.Key())
	}
	return text, ""
}

// allowed reports whether an object is marked as a source of chart values.
func allowed(content Content, kind v2alpha1.ValuesReferenceKind) bool {
	if kind == v2alpha1.ValuesReferenceSecret {
		return content.Annotations[object.AnnotationConfigSource] == "true"
	}
	return content.Labels[object.LabelConfigSource] == "true"
}

// allowFix returns the command that lets the operator read chart values from an object.
func allowFix(namespace string, ref v2alpha1.ValuesReference) finding.Fix {
	command := fmt.Sprintf(
		"kubectl label configmap %s -n %s %s=true --overwrite",
		ref.Name,
		namespace,
		object.LabelConfigSource,
	)
	if ref.Kind == v2alpha1.ValuesReferenceSecret {
		command = fmt.Sprintf(
			"kubectl annotate secret %s -n %s %s=true --overwrite",
			ref.Name,
			namespace,
			object.AnnotationConfigSource,
		)
	}
	return finding.Fix{When: "to allow it", Do: "run:", Copy: command}
}

// Digest identifies the inputs without telling the content of any Secret: two passes with one digest do the same.
func (in Inputs) Digest() string {
	release := in.Resource.Release()
	parts := struct {
		Release                     object.ReleaseKey
		Target, Chart, Capabilities string
		Spec, Derived               any
		References                  []string
		Said                        []finding.Fault
		Policies                    string
	}{
		Release:      release,
		Target:       in.Target,
		Capabilities: in.Capabilities.Digest(),
		Spec:         in.Resource.spec(),
		Derived:      in.Resource.derived(in),
		Said:         factFaults(in),
		Policies:     in.Policies.Identity(),
	}
	if in.Chart != nil {
		parts.Chart = in.Chart.Digest
	}
	for _, r := range in.References {
		parts.References = append(parts.References, r.Kind+"/"+r.Name+"/"+r.Key+"@"+r.Identity)
	}
	text, err := json.Marshal(parts)
	if err != nil {
		// Only free-form values that are no JSON get here; such inputs compose to a fault and equal no others.
		text = fmt.Appendf(nil, "%s: %v", release, err)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}
