package gitlabcore_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// historyStep is one action of the user or of the second actor.
type historyStep struct {
	Action string
	// Target chooses the object: by a part of its kind and name, or else by Pick.
	Target string
	Pick   int
	// Rounds is how many reconciles follow at most, so that the next step can meet a change that is half done.
	Rounds int
}

var (
	userActions  = []string{"edit", "edit", "edit Gitaly", "edit Gitaly", "edit valuesFrom", "toggle Shell", "toggle Shell", "toggle Sidekiq", "upgrade", "upgrade", "suspend", "revert"}
	otherActions = []string{
		"pause", "pause", "scale to zero", "scale to zero", "change", "keep changing", "delete", "delete", "restore", "clean up Jobs", "fail a Job",
		"delete the claim", "delete the claim", "delete Gitaly's pod", "restore the claim", "take an API away", "restart the operator", "restart the operator",
	}
	policyActions = []string{"deny CREATE", "deny UPDATE", "deny DELETE", "add a quota of Jobs", "mirror images", "mirror images"}
)

func (h *history) act(ctx context.Context, s historyStep) {
	switch s.Action {
	case "restart the operator":
		h.startOperator()
	case "take an API away":
		h.takeAway(cmp.Or(s.Target, []string{"flowcontrol.apiserver.k8s.io", "flowcontrol.apiserver.k8s.io", "policy", "autoscaling"}[s.Pick%4]))
	case "autoscale":
		h.autoscale(ctx)
	case "KEDA scales":
		h.scaleWithKEDA(ctx)
	case "inject a sidecar":
		h.injectSidecar(ctx)
	case "delete an unused claim":
		h.deleteUnusedClaim(ctx)
	case "mirror images":
		h.rules.mirrors = true
	case "add a quota of Jobs":
		h.rules.denied = append(h.rules.denied, "CREATE Job")
	case "fail a Job":
		h.failNextJob = true
	case "clean up Jobs":
		for _, job := range h.objects(ctx, "batch/v1/Job") {
			if h.succeeded[job.GetName()] > 0 {
				h.remove(ctx, job)
			}
		}
	case "delete the claim":
		if claim := h.claim(ctx); claim != nil {
			h.remove(ctx, claim)
		}
	case "delete Gitaly's pod":
		h.stopGitaly(ctx)
	case "restore the claim":
		h.restoreClaim(ctx, "")
	default:
		switch {
		case slices.Contains(userActions, s.Action):
			h.actAsUser(ctx, s)
		case slices.Contains(mountActions, s.Action):
			h.actOnMounts(ctx, s.Action)
		default:
			h.actOnObject(ctx, s)
		}
	}
}

func (h *history) actAsUser(ctx context.Context, s historyStep) {
	next := h.declared
	switch s.Action {
	case "edit":
		next.marker++
	case "edit Gitaly":
		next.gitalyMemory++
	case "edit valuesFrom":
		next.referenced++
	case "toggle Shell":
		next.noShell = !next.noShell
	case "toggle Sidekiq":
		next.sidekiqReplicas = 1 - next.sidekiqReplicas
	case "upgrade":
		next.chart = max(next.chart, []string{"10.4.0", "10.4.1"}[s.Pick%2])
		next.cache = false
	case "suspend":
		next.suspended = !next.suspended
	case "revert":
		next = h.earlier
		next.chart = h.declared.chart
		next.cache = h.declared.cache
	}
	revertsMounts := !slices.Equal(next.mountNames(), h.declared.mountNames())
	if next.marker < h.declared.marker || next.referenced < h.declared.referenced || revertsMounts {
		h.reverted = true
	}
	h.declare(ctx, next)
}

func (h *history) actOnObject(ctx context.Context, s historyStep) {
	kinds := map[string][]string{"pause": {"apps/v1/Deployment"}, "scale to zero": {"apps/v1/Deployment", "apps/v1/StatefulSet"}}
	objects := slices.DeleteFunc(h.objects(ctx, kinds[s.Action]...), func(o *unstructured.Unstructured) bool {
		return !strings.Contains(o.GetKind()+" "+o.GetName(), s.Target)
	})
	if len(objects) == 0 {
		Expect(s.Target).To(BeEmpty(), "no such object")
		return
	}
	o := objects[s.Pick%len(objects)]
	h.log = append(h.log, "  on "+o.GetKind()+" "+o.GetName())
	switch s.Action {
	case "pause":
		h.patch(ctx, o, `{"spec":{"paused":true}}`)
	case "scale to zero":
		h.patch(ctx, o, `{"spec":{"replicas":0}}`)
	case "change":
		h.tamper(ctx, o)
	case "keep changing":
		for range 7 {
			h.tamper(ctx, o)
			h.round(ctx)
		}
	case "delete":
		h.remove(ctx, o)
	case "restore":
		h.remove(ctx, o)
		if o.GetKind() == "Job" { // Backup tools leave out Jobs that have ended.
			return
		}
		for _, field := range []string{"uid", "resourceVersion", "ownerReferences", "managedFields"} {
			unstructured.RemoveNestedField(o.Object, "metadata", field)
		}
		if address, _, _ := unstructured.NestedString(o.Object, "spec", "clusterIP"); address != "None" {
			unstructured.RemoveNestedField(o.Object, "spec", "clusterIP")
			unstructured.RemoveNestedField(o.Object, "spec", "clusterIPs")
		}
		Expect(h.client.Create(ctx, o, client.FieldOwner("backup-tool"))).To(Succeed())
	default:
		Expect(policyActions).To(ContainElement(s.Action))
		h.rules.denied = append(h.rules.denied, strings.TrimPrefix(s.Action, "deny ")+" "+o.GetKind())
	}
}

// tamper changes a field that the chart sets.
func (h *history) tamper(ctx context.Context, o *unstructured.Unstructured) {
	data, _, _ := unstructured.NestedStringMap(o.Object, "data")
	switch {
	case o.GetAPIVersion() == "apps/v1":
		h.patch(ctx, o, fmt.Sprintf(`[{"op":"replace","path":"/spec/template/spec/containers/0/image","value":%q}]`, tampered))
	case len(data) > 0:
		h.patch(ctx, o, fmt.Sprintf(`{"data":{%q:%q}}`, slices.Sorted(maps.Keys(data))[0], tampered))
	case o.GetLabels()["chart"] != "":
		h.patch(ctx, o, fmt.Sprintf(`{"metadata":{"labels":{"chart":%q}}}`, tampered))
	}
}

// restoreClaim replaces Gitaly's claim with one for the given volume, or else with one from a snapshot of the repositories.
func (h *history) restoreClaim(ctx context.Context, volume string) {
	if claim := h.claim(ctx); claim != nil {
		h.remove(ctx, claim)
		h.stopGitaly(ctx)
	}
	restored := *h.claimSpec.DeepCopy()
	restored.VolumeName = volume
	if volume == "" {
		restored.DataSource = &corev1.TypedLocalObjectReference{APIGroup: new("snapshot.storage.k8s.io"), Kind: "VolumeSnapshot", Name: "nightly"}
	}
	h.createClaim(ctx, restored, repositories)
}

var (
	adviceResume = regexp.MustCompile(`kubectl rollout resume -n \S+ deployment/([\w-]+)`)
	adviceScale  = regexp.MustCompile(`kubectl scale -n \S+ deployment/([\w-]+)`)
	adviceRerun  = regexp.MustCompile(`kubectl delete job -n \S+ ([\w-]+)`)
	adviceRetain = regexp.MustCompile(`kubectl patch pv (\S+) .*Retain`)
	adviceAccept = regexp.MustCompile(`(operator.gitlab.com/accept-lost-claims)=(\S+)`)
)

// followAdvice runs the commands that the conditions name.
func (h *history) followAdvice(ctx context.Context) {
	core := h.core(ctx)
	var text strings.Builder
	for _, c := range core.Status.Conditions {
		text.WriteString(c.Message + "\n")
	}
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: h.namespace, Name: name} }
	if m := adviceResume.FindStringSubmatch(text.String()); m != nil {
		h.patch(ctx, &appsv1.Deployment{ObjectMeta: named(m[1])}, `{"spec":{"paused":null}}`)
	}
	if m := adviceScale.FindStringSubmatch(text.String()); m != nil {
		h.patch(ctx, &appsv1.Deployment{ObjectMeta: named(m[1])}, `{"spec":{"replicas":1}}`)
	}
	if m := adviceRerun.FindStringSubmatch(text.String()); m != nil {
		h.remove(ctx, &batchv1.Job{ObjectMeta: named(m[1])})
	}
	for _, m := range adviceCreate.FindAllStringSubmatch(text.String(), -1) {
		h.createMount(ctx, m[1])
	}
	if m := adviceRetain.FindStringSubmatch(text.String()); m != nil {
		h.retained[m[1]] = true
		h.restoreClaim(ctx, m[1])
	}
	if m := adviceAccept.FindStringSubmatch(text.String()); m != nil {
		if claim := h.claim(ctx); claim != nil && h.volumes[claim.Spec.VolumeName] == repositories {
			h.violate("a claim with the data is called lost: %s", claim.Name)
		}
		h.expectsEmptyVolume = true
		h.patch(ctx, core, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, m[1], m[2]))
	}
}
