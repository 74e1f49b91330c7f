package hazard

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// container is a container of a long-running workload, with each of its volume mounts traced to a volume.
// The checks for data loss use it to tell in which PersistentVolumeClaim the files of a directory are stored.
type container struct {
	// fields is the container as the manifest has it.
	fields map[string]any
	name   string
	// path leads to the container within the workload.
	path   values.Path
	mounts []mount
}

// volume is a volume of a pod, or a volume claim template of a StatefulSet.
type volume struct {
	// claim is the name of the PersistentVolumeClaim, or a pattern such as "data-db-*" for a claim template.
	// It is empty for other types of volumes.
	claim string
	// isEphemeral is true if the volume is deleted with the pod.
	isEphemeral bool
	// volumePath leads to the volume within the workload. It is nil for a claim template.
	volumePath values.Path
}

// mount is an item of a container's volumeMounts, together with the volume that it names.
type mount struct {
	volume

	// dir is the mountPath as a clean, absolute path.
	dir string
	// subPath is the folder of the volume that appears at dir. It is empty for the whole volume.
	subPath  string
	readOnly bool
	// path leads to the volume mount within the workload.
	path values.Path
}

func (m mount) isWritableClaim() bool {
	return m.claim != "" && !m.readOnly
}

// IsWorkload reports whether an object keeps pods running. Jobs and bare Pods do not count.
func IsWorkload(obj *unstructured.Unstructured) bool {
	switch groupKindOf(obj) {
	case "Deployment.apps", kindStatefulSet, "DaemonSet.apps", "Rollout.argoproj.io":
		return true
	default:
		return false
	}
}

// WritesTo reports whether a long-running workload has a writable mount of a claim.
// The claim may be a name, or a pattern such as "data-db-*".
func WritesTo(workload *unstructured.Unstructured, claim string) bool {
	if !mayMount(workload, claim) {
		return false
	}

	for _, c := range readContainers(workload, "containers") {
		for _, mounted := range c.writableClaims() {
			if isSameClaim(mounted, claim) {
				return true
			}
		}
	}
	return false
}

// mayMount cheaply rules out a workload that has no volume for a claim. WritesTo is asked for each pair of them.
func mayMount(workload *unstructured.Unstructured, claim string) bool {
	if values.At(workload.Object, "spec", "volumeClaimTemplates") != nil {
		return true
	}

	volumes := values.MapsAt(workload.Object, "spec", "template", "spec", "volumes")
	return slices.ContainsFunc(volumes, func(fields map[string]any) bool {
		return isSameClaim(values.StringAt(fields, "persistentVolumeClaim", "claimName"), claim)
	})
}

// SameDirectories reports whether two workloads mount writable claims at the same directories, and either both or
// neither of them have volume claim templates.
func SameDirectories(a, b *unstructured.Unstructured) bool {
	return HasClaimTemplates(a) == HasClaimTemplates(b) && slices.Equal(writableClaimDirs(a), writableClaimDirs(b))
}

func writableClaimDirs(workload *unstructured.Unstructured) []string {
	var dirs []string
	for _, c := range readContainers(workload, "containers") {
		for _, m := range c.mounts {
			if m.isWritableClaim() {
				dirs = append(dirs, m.dir)
			}
		}
	}
	return dirs
}

// containerPair is one container before and after an update.
type containerPair struct {
	before container
	after  container
}

// pairContainers matches the containers of two states of a workload by name.
// If no name matches, it assumes that the first container was renamed.
func pairContainers(before, after *unstructured.Unstructured) []containerPair {
	oldContainers := readContainers(before, "containers")
	newContainers := readContainers(after, "containers")

	var pairs []containerPair
	for _, oldContainer := range oldContainers {
		for _, newContainer := range newContainers {
			if oldContainer.name == newContainer.name {
				pairs = append(pairs, containerPair{before: oldContainer, after: newContainer})
			}
		}
	}

	if len(pairs) == 0 && len(oldContainers) > 0 && len(newContainers) > 0 {
		return []containerPair{{before: oldContainers[0], after: newContainers[0]}}
	}
	return pairs
}

// readContainers reads the list "containers" or "initContainers" of a workload. It returns nil for other kinds.
func readContainers(workload *unstructured.Unstructured, listName string) []container {
	if !IsWorkload(workload) {
		return nil
	}

	volumes := readVolumes(workload)
	items := values.MapsAt(workload.Object, podSpecPath(listName)...)

	containers := make([]container, len(items))
	for i, fields := range items {
		containers[i] = container{
			fields: fields,
			name:   values.StringAt(fields, "name"),
			path:   podSpecPath(listName, strconv.Itoa(i)),
		}
		containers[i].mounts = containers[i].readMounts(volumes)
	}
	return containers
}

// readVolumes returns the volumes and claim templates of a workload by name.
func readVolumes(workload *unstructured.Unstructured) map[string]volume {
	volumes := map[string]volume{}
	for i, fields := range values.MapsAt(workload.Object, podSpecPath("volumes")...) {
		// A volume that has only a name defaults to an emptyDir.
		isEmptyDir := fields["emptyDir"] != nil || len(fields) == 1
		volumes[values.StringAt(fields, "name")] = volume{
			claim:       values.StringAt(fields, "persistentVolumeClaim", "claimName"),
			isEphemeral: isEmptyDir || fields["ephemeral"] != nil,
			volumePath:  podSpecPath("volumes", strconv.Itoa(i)),
		}
	}

	for _, template := range claimTemplateNames(workload) {
		volumes[template] = volume{claim: claimPattern(workload, template)}
	}
	return volumes
}

func (c container) readMounts(volumes map[string]volume) []mount {
	items := values.MapsAt(c.fields, "volumeMounts")

	mounts := make([]mount, len(items))
	for i, fields := range items {
		mounts[i] = mount{
			volume:   volumes[values.StringAt(fields, "name")],
			dir:      path.Join("/", values.StringAt(fields, "mountPath")),
			subPath:  cmp.Or(values.StringAt(fields, "subPath"), values.StringAt(fields, "subPathExpr")),
			readOnly: fields["readOnly"] == true,
			path:     c.fieldPath("volumeMounts", strconv.Itoa(i)),
		}
	}
	return mounts
}

// findMount returns the innermost mount that contains a directory, and the directory's folder within that volume.
// With the subPath "app" mounted at /data, the directory /data/db is the folder /app/db.
// Both results are zero if the directory is on no volume.
func (c container) findMount(dir string) (innermost mount, folder string) {
	for _, candidate := range c.mounts {
		relativeDir, contains := strings.CutPrefix(dir+"/", candidate.dir+"/")
		if contains && len(candidate.dir) > len(innermost.dir) {
			innermost = candidate
			folder = path.Join("/", candidate.subPath, relativeDir)
		}
	}
	return innermost, folder
}

// writableClaims returns the distinct claims that the container can write to.
func (c container) writableClaims() []string {
	var claims []string
	for _, m := range c.mounts {
		if m.isWritableClaim() && !slices.Contains(claims, m.claim) {
			claims = append(claims, m.claim)
		}
	}
	return claims
}

func (c container) mountsClaim(claim string) bool {
	return slices.ContainsFunc(c.mounts, func(m mount) bool { return isSameClaim(m.claim, claim) })
}

func (c container) image() string {
	return values.StringAt(c.fields, "image")
}

// envValue returns the literal value of an environment variable, or "" if it is unset or uses valueFrom.
func (c container) envValue(name string) string { //nolint:unparam // Callers name the variable that they mean.
	for _, variable := range values.MapsAt(c.fields, "env") {
		if variable["name"] == name {
			return values.StringAt(variable, "value")
		}
	}
	return ""
}

// fieldPath returns the path from the workload's root to a field of the container.
func (c container) fieldPath(keys ...string) values.Path {
	return slices.Concat(c.path, values.Path(keys))
}

// podSpecPath returns the path from a workload's root to a field of its pod spec.
func podSpecPath(keys ...string) values.Path {
	return append(values.Path{"spec", "template", "spec"}, keys...)
}

// isSameClaim compares two claim names. The pattern "data-db-*" equals "data-db-0", the claim of the first pod.
func isSameClaim(a, b string) bool {
	return strings.Replace(a, "*", "0", 1) == strings.Replace(b, "*", "0", 1)
}
