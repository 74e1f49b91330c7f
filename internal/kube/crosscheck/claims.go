package crosscheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// singleWriter reports a workload whose pods wait for a volume that another of its pods has.
func (c *Cluster) singleWriter(n *node) []Problem {
	replicas, known := c.replicas(n)
	if !known {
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
		if len(modes) != 1 {
			continue
		}

		onePod := modes[0] == "ReadWriteOncePod"
		oneNode := modes[0] == "ReadWriteOnce"
		var effect string
		unproven := false
		remedy := "use the strategy Recreate"
		var fixes []finding.Fix
		switch {
		case onePod && replicas > 1:
			effect = fmt.Sprintf("only one of the %d pods can start", replicas)
			remedy = "run one replica"
			fixes = []finding.Fix{{Do: "give each pod a claim of its own"}}
		case !keepsOldPods(n, replicas):
			continue
		case onePod:
			effect = "a rolling update hangs: the new pod cannot mount it while the old pod runs"
		case oneNode && !onOneNode(n.pod) && !c.needsNoAttachment(claims[0]):
			unproven = !c.isNetworkDisk(claims[0])
			effect = "a rolling update hangs if the new pod is scheduled on another node"
		default:
			continue
		}

		return []Problem{{
			Code:     finding.RolloutBlocked,
			Path:     need.Path,
			Subject:  need.Name,
			Other:    claims[0].Unstructured,
			Unproven: unproven,
			Rule:     fmt.Sprintf("names the %s claim %q, so %s", modes[0], need.Name, effect),
			Remedy:   remedy,
			Fixes:    fixes,
		}}
	}

	return nil
}

// keepsOldPods reports whether an update keeps an old pod until a new one is ready.
func keepsOldPods(n *node, replicas int) bool {
	if !n.is("Deployment.apps") || cmp.Or[any](n.at("spec", "strategy", "type"), "RollingUpdate") != "RollingUpdate" {
		return false
	}
	setting := func(field string) any {
		return cmp.Or(references.Text(n.at("spec", "strategy", "rollingUpdate", field)), "25%")
	}
	unavailable, unavailableKnown := scaled(setting("maxUnavailable"), replicas, false)
	surge, surgeKnown := scaled(setting("maxSurge"), replicas, true)
	return unavailableKnown && surgeKnown && surge > 0 && unavailable < replicas
}

func onOneNode(pod references.Pod) bool {
	const hostname = "kubernetes.io/hostname"
	affinity := []any{
		values.At(pod.Spec, "affinity", "nodeAffinity"),
		values.At(pod.Spec, "affinity", "podAffinity"),
		pod.Spec["nodeSelector"],
	}
	return pod.Spec["nodeName"] != nil || values.AnyString(affinity, func(text string) bool {
		return text == hostname ||
			strings.HasPrefix(text, "feature.node.kubernetes.io/") // A device is often in one node only.
	})
}

// needsNoAttachment reports whether the volume of a claim is known to be a file share, or a local
// disk that keeps all its pods on one node.
func (c *Cluster) needsNoAttachment(claim *node) bool {
	return c.storageMentions(claim, "local hostpath nfs smb cephfs filesystem nodeaffinity") ||
		unknown(strings.Join(c.storageOf(claim), " "))
}

// isNetworkDisk reports whether the volume of a claim moves between nodes. The files do not say how
// many nodes there are, and only such storage suggests several.
func (c *Cluster) isNetworkDisk(claim *node) bool {
	return c.storageMentions(
		claim,
		"longhorn rbd block iscsi linstor piraeus mayastor portworx vsphere cinder hcloud ebs.csi aws-ebs gp2 gp3 pd.csi gce-pd -rwo disk.csi managed-",
	)
}

func (c *Cluster) storageMentions(claim *node, words string) bool {
	storage := strings.ToLower(strings.Join(c.storageOf(claim), " "))
	return slices.ContainsFunc(strings.Fields(words), func(word string) bool { return strings.Contains(storage, word) })
}

// storageOf returns the names that say what kind of storage a claim has: those of its class, provisioner and driver.
func (c *Cluster) storageOf(claim *node) []string {
	class := references.Text(claim.at("spec", "storageClassName"))
	cluster := c.in("")
	names := []string{class}
	for _, n := range cluster.byKind["StorageClass.storage.k8s.io"] {
		byDefault := class == "" &&
			n.at("metadata", "annotations", "storageclass.kubernetes.io/is-default-class") == "true"
		if n.id.Name == class || byDefault {
			names = append(
				names,
				references.Text(n.at("provisioner")),
				references.Text(n.at("parameters", "dataLocality")),
			)
		}
	}

	wanted := claim.at("spec", "volumeName")
	for _, volume := range cluster.byKind["PersistentVolume"] {
		byClass := wanted == nil && class != "" && volume.at("spec", "storageClassName") == class
		if wanted != volume.id.Name && !byClass {
			continue
		}
		for _, source := range []string{"hostPath", "local", "nfs", "nodeAffinity"} {
			if volume.at("spec", source) != nil {
				return []string{source}
			}
		}
		names = append(names, references.Text(volume.at("spec", "csi", "driver")))
	}

	return names
}
