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

// checkExclusiveClaims reports a workload whose pods compete for a PersistentVolumeClaim that only one pod or one
// node can mount. In a rolling update, the new pod then waits for the volume while the old pod waits for the new pod.
func (c *Cluster) checkExclusiveClaims(workload *node) []Problem {
	replicas, known := c.minReplicas(workload)
	if !known {
		return nil
	}

	for _, reference := range workload.needs {
		if reference.Kind != "PersistentVolumeClaim" {
			continue
		}

		claims := c.findManifests(reference.ID)
		if len(claims) == 0 {
			continue
		}

		if problem, found := c.checkAccessMode(workload, replicas, claims[0]); found {
			problem.Path = reference.Path
			return []Problem{problem}
		}
	}

	return nil
}

// checkAccessMode reports a claim whose only access mode does not suit the replicas or the update strategy.
func (c *Cluster) checkAccessMode(workload *node, replicas int, claim *node) (Problem, bool) {
	accessModes, _ := claim.valueAt("spec", "accessModes").([]any)
	if len(accessModes) != 1 {
		return Problem{}, false
	}

	mode := accessModes[0]
	problem := Problem{Code: finding.RolloutBlocked, Subject: claim.id.Name, Other: claim.Unstructured}

	const useRecreate = "use the strategy Recreate"
	var effect string
	switch {
	case mode == "ReadWriteOncePod" && replicas > 1:
		effect = fmt.Sprintf("only one of the %d pods can start", replicas)
		problem.Remedy = "run one replica"
		problem.Fixes = []finding.Fix{{Do: "give each pod a claim of its own"}}
	case !keepsOldPodDuringUpdate(workload, replicas):
		return Problem{}, false
	case mode == "ReadWriteOncePod":
		effect = "a rolling update hangs: the new pod cannot mount it while the old pod runs"
		problem.Remedy = useRecreate
	case mode == "ReadWriteOnce" && !isPinnedToNode(workload.pod) && !c.mayBeLocalOrShared(claim):
		effect = "a rolling update hangs if the new pod is scheduled on another node"
		problem.Remedy = useRecreate
		// Manifests do not say how many nodes there are. Only a network disk suggests that there are several.
		problem.Unproven = !c.isNetworkDisk(claim)
	default:
		return Problem{}, false
	}

	problem.Rule = fmt.Sprintf("names the %s claim %q, so %s", mode, claim.id.Name, effect)
	return problem, true
}

// keepsOldPodDuringUpdate reports whether a workload is a Deployment that keeps an old pod until a new pod is ready.
func keepsOldPodDuringUpdate(workload *node, replicas int) bool {
	strategy := workload.valueAt("spec", "strategy", "type")
	isRollingUpdate := strategy == nil || strategy == "RollingUpdate"
	if !workload.isKind("Deployment.apps") || !isRollingUpdate {
		return false
	}

	const kubernetesDefault = "25%"
	maxUnavailable := cmp.Or(workload.textAt("spec", "strategy", "rollingUpdate", "maxUnavailable"), kubernetesDefault)
	maxSurge := cmp.Or(workload.textAt("spec", "strategy", "rollingUpdate", "maxSurge"), kubernetesDefault)

	unavailable, ok := resolveIntOrPercent(maxUnavailable, replicas, roundDown)
	if !ok || unavailable >= replicas {
		return false
	}

	surge, ok := resolveIntOrPercent(maxSurge, replicas, roundUp)
	return ok && surge > 0
}

// isPinnedToNode guesses whether all pods of a template run on the same node.
func isPinnedToNode(pod references.Pod) bool {
	if pod.Spec["nodeName"] != nil {
		return true
	}

	constraints := []any{
		values.At(pod.Spec, "affinity", "nodeAffinity"),
		values.At(pod.Spec, "affinity", "podAffinity"),
		pod.Spec["nodeSelector"],
	}
	return values.AnyString(constraints, func(label string) bool {
		// A feature label selects a device, which often only one node has.
		return label == "kubernetes.io/hostname" || strings.HasPrefix(label, "feature.node.kubernetes.io/")
	})
}

// mayBeLocalOrShared reports whether a volume may never have to move between nodes. That holds for a file share such
// as "managed-nfs", and for a local disk such as "local-path", which keeps all its pods on one node.
func (c *Cluster) mayBeLocalOrShared(claim *node) bool {
	storage := c.storageKeywords(claim)
	return hasPlaceholder(storage) ||
		containsAny(storage, "local", "hostpath", "nfs", "smb", "cephfs", "filesystem", "nodeaffinity")
}

// isNetworkDisk reports whether the volume of a claim is a block device that is attached to one node at a time.
func (c *Cluster) isNetworkDisk(claim *node) bool {
	return containsAny(c.storageKeywords(claim),
		"longhorn", "rbd", "block", "iscsi", "linstor", "piraeus", "mayastor", "portworx", "vsphere", "cinder",
		"hcloud", "ebs.csi", "aws-ebs", "gp2", "gp3", "pd.csi", "gce-pd", "-rwo", "disk.csi", "managed-")
}

// storageKeywords returns a lowercase text that reveals the type of a claim's storage.
// It consists of the names of the StorageClass, its provisioner and the CSI drivers of matching volumes.
func (c *Cluster) storageKeywords(claim *node) string {
	className := claim.textAt("spec", "storageClassName")
	keywords := []string{className}

	for _, class := range c.clusterScoped().byKind["StorageClass.storage.k8s.io"] {
		isUsedAsDefault := className == "" && isDefaultStorageClass(class)
		if class.id.Name == className || isUsedAsDefault {
			keywords = append(keywords, class.textAt("provisioner"), class.textAt("parameters", "dataLocality"))
		}
	}

	volumeName := claim.valueAt("spec", "volumeName")
	bindsByClass := volumeName == nil && className != ""
	for _, volume := range c.clusterScoped().byKind["PersistentVolume"] {
		matchesClass := bindsByClass && volume.valueAt("spec", "storageClassName") == className
		if volumeName != volume.id.Name && !matchesClass {
			continue
		}

		// Each of these fields decides the type, whatever the class is called.
		for _, field := range []string{"hostPath", "local", "nfs", "nodeAffinity"} {
			if volume.valueAt("spec", field) != nil {
				return strings.ToLower(field)
			}
		}
		keywords = append(keywords, volume.textAt("spec", "csi", "driver"))
	}

	return strings.ToLower(strings.Join(keywords, " "))
}

func isDefaultStorageClass(class *node) bool {
	return class.valueAt("metadata", "annotations", "storageclass.kubernetes.io/is-default-class") == "true"
}

func containsAny(text string, substrings ...string) bool {
	return slices.ContainsFunc(substrings, func(substring string) bool { return strings.Contains(text, substring) })
}
