package flux

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// KustomizationPlan returns the plan of a Kustomization or a ResourceSet. Each stage is tried as a whole before any of it is applied.
func KustomizationPlan(o *lint.Owner) lint.Plan {
	stages := []lint.Stage{{Name: "with the CRDs and Namespaces"}, {Name: "with the classes"}, {Name: "with the other objects"}}
	for _, applied := range o.Objects {
		stage := &stages[2]
		switch kind := applied.GetKind(); {
		case lint.IsNamespaceOrCRD(applied.Unstructured), kind == "ClusterRole" && object.IsRBAC(applied.GroupVersionKind()):
			stage = &stages[0]
		case strings.HasSuffix(kind, "Class"):
			stage = &stages[1]
		}
		stage.Objects = append(stage.Objects, applied)
	}
	for i := range stages {
		stages[i].Atomic, stages[i].Resolved = true, stages[i].Objects
	}
	if o.Spec("wait") == true {
		stages[2].Awaits = func(u *unstructured.Unstructured) bool { return !o.HasHealthExpression(u.GetKind()) }
	}
	return lint.Plan{Inputs: awaitedInputs(o), Stages: stages, Checked: HealthChecks(o), Remedy: "move it to a Kustomization that comes earlier"}
}

// HealthChecks returns the objects that spec.healthChecks names. With wait, Flux ignores that list.
func HealthChecks(o *lint.Owner) []references.Need {
	if o.Kind != lint.KindKustomization || o.Spec("wait") == true {
		return nil
	}
	refs := values.MapsAt(o.Spec(), "healthChecks")
	out := make([]references.Need, len(refs))
	for i, ref := range refs {
		out[i] = references.Need{ID: idOf(ref), Path: values.Path{"spec", "healthChecks", strconv.Itoa(i), "name"}, Effect: references.NotReady}
	}
	return out
}

// idOf reads a reference with an apiVersion. Flux gives it no default namespace.
func idOf(ref map[string]any) references.ID {
	kind := (&unstructured.Unstructured{Object: ref}).GroupVersionKind().GroupKind()
	return references.ID{GroupKind: kind, Namespace: values.StringAt(ref, "namespace"), Name: values.StringAt(ref, "name")}
}

// Inputs returns the objects without which a resource of Flux applies nothing. The key for decryption is left out,
// because it cannot come from the repository.
func Inputs(o *lint.Owner) []references.Need {
	var out []references.Need
	add := func(group, kind string, path ...string) {
		ref := o.Spec(path...)
		if name := values.StringAt(ref, "name"); name != "" && values.At(ref, "optional") != true {
			id := references.ID{
				GroupKind: schema.GroupKind{Group: group, Kind: cmp.Or(values.StringAt(ref, "kind"), kind)},
				Namespace: cmp.Or(values.StringAt(ref, "namespace"), o.Namespace), Name: name,
			}
			out = append(out, references.Need{ID: id, Path: slices.Concat(values.Path{"spec"}, path, values.Path{"name"}), Effect: references.NotReady})
		}
	}
	for _, path := range [][]string{{"sourceRef"}, {"chartRef"}, {"chart", "spec", "sourceRef"}} {
		add("source.toolkit.fluxcd.io", "", path...)
	}
	for _, list := range [][]string{{"valuesFrom"}, {"postBuild", "substituteFrom"}} {
		for i := range values.MapsAt(o.Spec(), list...) {
			add("", "", slices.Concat(list, []string{strconv.Itoa(i)})...)
		}
	}
	add("", "Secret", "kubeConfig", "secretRef")
	for i, d := range o.DependsOn {
		if ref, _ := o.Spec("dependsOn", strconv.Itoa(i)).(map[string]any); o.Kind == lint.KindResourceSet && d.Kind == "" {
			out = append(out, references.Need{ID: idOf(ref), Path: values.Path{"spec", "dependsOn", strconv.Itoa(i), "name"}, Effect: references.NotReady})
		}
	}
	return out
}

// awaitedInputs leaves out those of a resource that is applied by hand, which can be applied with it. Only flux bootstrap is known to
// bring no variables.
func awaitedInputs(o *lint.Owner) []references.Need {
	if o.Parent != nil {
		return Inputs(o)
	}
	return slices.DeleteFunc(Inputs(o), func(need references.Need) bool { return need.Kind != "ConfigMap" || o.Name != remote.Bootstrap })
}

// HelmReleasePlan returns the plan of an install. Helm resolves the kinds of all templates before it runs a hook or creates anything.
func HelmReleasePlan(o *lint.Owner) lint.Plan {
	plan := lint.Plan{Inputs: awaitedInputs(o), Remedy: "make it a hook that runs earlier, or apply it outside the chart"}
	if len(o.Releases) == 0 {
		return plan
	}
	r := o.Releases[0].Release
	if o.Spec("install", "createNamespace") == true {
		plan.Namespaces = []string{r.Key.Namespace}
	}
	if r.Rendered == nil {
		if plan.Namespaces == nil && o.Spec("targetNamespace") != nil && o.Spec("kubeConfig") == nil {
			plan.Inputs = append(plan.Inputs, references.Need{ID: references.Namespace(r.Key.Namespace), Path: values.Path{"spec", "targetNamespace"}})
		}
		return plan
	}
	crds, templates := lint.Stage{Name: "from the crds folder"}, lint.Stage{Name: "as a regular template"}
	hooks := map[*unstructured.Unstructured]lint.Object{}
	for _, h := range r.Rendered.Hooks {
		hooks[h.Object] = lint.Object{}
	}
	for _, applied := range o.Objects {
		if _, isHook := hooks[applied.Unstructured]; isHook {
			hooks[applied.Unstructured] = applied
		} else if object.IsDefinition(applied.GroupVersionKind()) && slices.Contains(r.Rendered.Definitions, applied.Unstructured) {
			crds.Objects = append(crds.Objects, applied)
		} else {
			templates.Objects = append(templates.Objects, applied)
		}
	}
	if o.Spec("install", "disableWait") != true {
		templates.Awaits = func(u *unstructured.Unstructured) bool {
			// Whether Helm waits for a custom resource depends on the version of Flux.
			waits := slices.Contains([]string{"", "apps", "batch"}, u.GroupVersionKind().Group)
			return waits && (u.GetKind() != "Job" || o.Spec("install", "disableWaitForJobs") != true)
		}
	}
	var before, after []lint.Stage
	for _, h := range r.Rendered.Hooks {
		switch applied, runs := hooks[h.Object], o.Spec("install", "disableHooks") != true; {
		case applied.Entry == nil:
		case runs && slices.Contains(h.Events, "pre-install"):
			before = append(before, hookStage("pre-install", h, applied))
		case runs && slices.Contains(h.Events, "post-install"):
			after = append(after, hookStage("post-install", h, applied))
		default:
			plan.Later = append(plan.Later, applied)
		}
	}
	plan.Stages = slices.Concat([]lint.Stage{crds, {Name: templates.Name, Resolved: templates.Objects}}, before, []lint.Stage{templates}, after)
	return plan
}

// hookStage holds one hook: Helm runs them one by one, and waits only for Jobs and Pods.
func hookStage(event string, h render.Hook, applied lint.Object) lint.Stage {
	objects := []lint.Object{applied}
	return lint.Stage{Name: fmt.Sprintf("as a %s hook of weight %d", event, h.Weight), Objects: objects, Resolved: objects, Atomic: true, Awaits: runsToCompletion}
}

func runsToCompletion(u *unstructured.Unstructured) bool {
	return u.GetKind() == "Job" || u.GetKind() == "Pod"
}
