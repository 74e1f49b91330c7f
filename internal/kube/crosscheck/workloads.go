package crosscheck

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// runsAsRoot reports a container that must not run as root and has user 0. A setting of the
// container wins over that of the pod.
func (c *Cluster) runsAsRoot(n *node) []Problem {
	var out []Problem
	for _, container := range n.pod.Containers() {
		setting := func(field string) values.Path {
			if values.At(container.Spec, "securityContext", field) != nil {
				return slices.Concat(container.Path, []string{"securityContext", field})
			}
			return n.pod.SpecPath("securityContext", field)
		}
		user := setting("runAsUser")
		if n.at(setting("runAsNonRoot")...) == true && references.Text(n.at(user...)) == "0" {
			out = append(out, Problem{
				Code:    finding.RunsAsRoot,
				Path:    user,
				Subject: values.StringAt(n.at(user[:len(user)-2]...), "name"),
				Rule: fmt.Sprintf(
					"is 0 while runAsNonRoot is true, so the kubelet never starts container %q",
					values.StringAt(container.Spec, "name"),
				),
				Remedy: "choose another user",
				Fixes:  []finding.Fix{{Do: "set runAsNonRoot to false for the container"}},
			})
		}
	}

	return out
}

// replicas returns how many pods a workload keeps at least, and false if that is not known or its pods come and go.
func (c *Cluster) replicas(n *node) (int, bool) {
	written := n.at("spec", "replicas")
	if scaler := c.in(n.id.Namespace).scalers[n.id]; scaler != nil && scaler.id.Group == "keda.sh" {
		written = cmp.Or[any](scaler.at("spec", "minReplicaCount"), "0")
	} else if scaler != nil {
		written = scaler.at("spec", "minReplicas")
	}
	count, err := strconv.Atoi(cmp.Or(references.Text(written), "1"))
	return count, err == nil && n.pod.Spec != nil && n.id.Group != "batch" && !n.is("DaemonSet.apps")
}

// scaled returns a number, or a percentage of a total, and false for anything else.
func scaled(value any, total int, roundUp bool) (int, bool) {
	count, err := intstr.GetScaledValueFromIntOrPercent(new(intstr.Parse(references.Text(value))), total, roundUp)
	return count, err == nil
}

// scaleTargetKind reports an autoscaler whose target has a misspelled kind. The API's mapper knows
// each kind in lower case too.
func scaleTargetKind(n *node) []Problem {
	path := values.Path{"spec", "scaleTargetRef", "kind"}
	written := references.Text(n.at(path...))
	version := references.Text(n.at("spec", "scaleTargetRef", "apiVersion"))
	if !n.isAutoscaler() || !strings.HasPrefix(version, "apps/") {
		return nil
	}

	for _, kind := range []string{"Deployment", "StatefulSet", "ReplicaSet"} {
		served := written == kind || written == strings.ToLower(kind)
		if !served && references.EditDistance(strings.ToLower(written), strings.ToLower(kind)) <= references.MaxEdits {
			return []Problem{{
				Code:       finding.ReferenceMissing,
				Path:       path,
				Subject:    written,
				Remedy:     finding.DidYouMean(kind),
				Suggestion: kind,
				Rule:       fmt.Sprintf("is %q, which is not a kind of %s, so nothing is scaled", written, version),
			}}
		}
	}

	return nil
}

func (n *node) isAutoscaler() bool {
	return n.is("HorizontalPodAutoscaler.autoscaling") || n.is("ScaledObject.keda.sh")
}

// budget reports a PodDisruptionBudget that selects nothing, or under which no pod can ever be evicted.
func (c *Cluster) budget(n *node) []Problem {
	if !n.is("PodDisruptionBudget.policy") {
		return nil
	}

	s, known := readSelector(n.Object.Object, true, "spec", "selector")
	if !known {
		return nil
	}

	in := c.in(n.id.Namespace)
	workloads := in.pods.find(s)
	if len(workloads) == 0 {
		return c.unmatched(n, s, in.pods.all, "pod", "the budget protects nothing")
	}

	total := 0
	counted := map[object.ID]int{}
	for _, w := range workloads {
		replicas, known := c.replicas(w)
		if !known && w.id.Group != "batch" {
			return nil
		}
		if known { // The files may hold one workload for several environments.
			total, counted[w.id] = total+max(0, replicas-counted[w.id]), max(replicas, counted[w.id])
		}
	}

	p := Problem{Code: finding.DrainBlocked, Other: workloads[0].Unstructured}
	unavailable, limited := scaled(n.at("spec", "maxUnavailable"), total, true)
	available, required := scaled(n.at("spec", "minAvailable"), total, true)
	switch {
	case total == 0:
		return nil
	case limited && unavailable == 0:
		// It names no workload, so that a repository which does this everywhere gets one finding.
		p.Path = values.Path{"spec", "maxUnavailable"}
		p.Rule = "never allows evicting a pod, so node drains hang"
		p.Remedy = "allow at least 1"
		p.Fixes = []finding.Fix{{Do: "add an ignore if drains are meant to wait for a person"}}
		return []Problem{p}
	case required && available >= total && !mayBeOperated(s, in):
		p.Path = values.Path{"spec", "minAvailable"}
		p.Remedy = "add a replica"
		p.Fixes = []finding.Fix{{Do: "set maxUnavailable: 1 instead"}}
		p.Gap = c.releaseNamedBy(s, n.id.Namespace)
	default:
		return nil
	}

	pods := "the only pod"
	if total > 1 {
		pods = fmt.Sprintf("any of the %d pods", total)
	}

	p.Rule = fmt.Sprintf(
		"is %s, which never allows evicting %s of %s, so node drains hang",
		references.Text(n.at(p.Path...)),
		pods,
		workloads[0],
	)
	return []Problem{p}
}
