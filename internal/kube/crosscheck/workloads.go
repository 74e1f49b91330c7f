package crosscheck

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// runsAsRoot reports a container that must not run as root and has user 0. A setting of the container wins over that of the pod.
func (c *Cluster) runsAsRoot(n *node) []Problem {
	var out []Problem
	for _, container := range n.pod.Containers() {
		setting := func(field string) values.Path {
			if values.At(container.Spec, "securityContext", field) != nil {
				return slices.Concat(container.Path, []string{"securityContext", field})
			}
			return n.pod.At("securityContext", field)
		}
		if user := setting("runAsUser"); n.at(setting("runAsNonRoot")...) == true && references.Text(n.at(user...)) == "0" {
			out = append(out, Problem{
				Code: finding.RunsAsRoot, Path: user, Subject: values.StringAt(n.at(user[:len(user)-2]...), "name"),
				Rule:   fmt.Sprintf("is 0 while runAsNonRoot is true, so the kubelet never starts container %q", values.StringAt(container.Spec, "name")),
				Remedy: "choose another user, or set runAsNonRoot to false for the container",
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

// singleWriter reports a Deployment whose new pods wait for a volume that its old pods keep until the new ones are ready.
func (c *Cluster) singleWriter(n *node) []Problem {
	if !n.is("Deployment.apps") || cmp.Or[any](n.at("spec", "strategy", "type"), "RollingUpdate") != "RollingUpdate" {
		return nil
	}
	replicas, known := c.replicas(n)
	setting := func(field string) any {
		return cmp.Or(references.Text(n.at("spec", "strategy", "rollingUpdate", field)), "25%")
	}
	unavailable, unavailableKnown := scaled(setting("maxUnavailable"), replicas, false)
	surge, surgeKnown := scaled(setting("maxSurge"), replicas, true)
	if !known || !unavailableKnown || !surgeKnown || replicas == 0 || surge == 0 || unavailable >= replicas {
		return nil
	}
	for _, need := range n.needs {
		if need.Kind != "PersistentVolumeClaim" {
			continue
		}
		claims := c.written(need.ID)
		if len(claims) == 0 {
			continue
		}
		modes, _ := claims[0].at("spec", "accessModes").([]any)
		where := "a new pod"
		switch {
		case len(modes) == 1 && modes[0] == "ReadWriteOncePod":
		case len(modes) == 1 && modes[0] == "ReadWriteOnce" && !onOneNode(n.pod) && !c.attachesAnywhere(claims[0]):
			where = "a new pod on another node"
		default:
			continue
		}
		return []Problem{{
			Code: finding.RolloutBlocked, Path: need.Path, Subject: need.Name, Other: claims[0].Unstructured,
			Rule:   fmt.Sprintf("names the %s claim %q, so in a rolling update %s and the old pod wait for each other", modes[0], need.Name, where),
			Remedy: "use the strategy Recreate",
		}}
	}
	return nil
}

func onOneNode(pod references.Pod) bool {
	const hostname = "kubernetes.io/hostname"
	affinity := []any{values.At(pod.Spec, "affinity", "nodeAffinity"), values.At(pod.Spec, "affinity", "podAffinity"), pod.Spec["nodeSelector"]}
	return pod.Spec["nodeName"] != nil || values.AnyString(affinity, func(text string) bool {
		return text == hostname || strings.HasPrefix(text, "feature.node.kubernetes.io/") // A device is often in one node only.
	})
}

// attachesAnywhere reports whether the volume of a claim needs no attachment: a file share, or a disk that keeps all its pods on one node.
func (c *Cluster) attachesAnywhere(claim *node) bool {
	class, cluster := references.Text(claim.at("spec", "storageClassName")), c.in("")
	names := []string{class}
	for _, n := range cluster.byKind["StorageClass.storage.k8s.io"] {
		if n.id.Name == class || (class == "" && n.at("metadata", "annotations", "storageclass.kubernetes.io/is-default-class") == "true") {
			names = append(names, references.Text(n.at("provisioner")))
		}
	}
	for _, volume := range cluster.byKind["PersistentVolume"] {
		if wanted := claim.at("spec", "volumeName"); wanted != volume.id.Name && (wanted != nil || class == "" || volume.at("spec", "storageClassName") != class) {
			continue
		}
		for _, source := range []string{"hostPath", "local", "nfs", "nodeAffinity"} {
			if volume.at("spec", source) != nil {
				return true
			}
		}
		names = append(names, references.Text(volume.at("spec", "csi", "driver")))
	}
	texts := strings.Join(names, " ")
	return unknown(texts) || slices.ContainsFunc([]string{
		"local", "hostpath", "host-path", "no-provisioner", "manual", "lvm", "zfs", "nfs", "smb", "cephfs", "filesystem", "efs", "azurefile", "filestore",
	}, func(word string) bool { return strings.Contains(strings.ToLower(texts), word) })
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
	total, counted := 0, map[object.ID]int{}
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
		p.Path, p.Remedy = values.Path{"spec", "maxUnavailable"}, "allow at least 1"
	case required && available >= total && !mayBeOperated(s, in):
		p.Path, p.Remedy = values.Path{"spec", "minAvailable"}, "add a replica, or set maxUnavailable: 1 instead"
		p.Gap = c.releaseNamedBy(s, n.id.Namespace)
	default:
		return nil
	}
	pods := "the only pod"
	if total > 1 {
		pods = fmt.Sprintf("any of the %d pods", total)
	}
	p.Rule = fmt.Sprintf("is %s, which never allows evicting %s of %s, so node drains hang", references.Text(n.at(p.Path...)), pods, workloads[0])
	return []Problem{p}
}
