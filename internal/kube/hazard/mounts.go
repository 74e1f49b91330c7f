package hazard

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// container is one of a long-running workload, with its mounts resolved.
type container struct {
	fields map[string]any
	name   string
	path   values.Path
	mounts []mount
}

type mount struct {
	// dir is where the container sees the folder subPath of the volume.
	dir, subPath string
	// claim names the claim or claim template of the volume. Scratch says that the volume goes with the pod.
	claim             string
	scratch, readOnly bool
	// path and volumePath lead to the mount and to its volume.
	path, volumePath values.Path
}

func podPath(rest ...string) values.Path {
	return append(values.Path{"spec", "template", "spec"}, rest...)
}

// IsWorkload reports whether an object keeps pods running.
func IsWorkload(u *unstructured.Unstructured) bool {
	return slices.Contains(
		[]string{"Deployment.apps", kindStatefulSet, "DaemonSet.apps", "Rollout.argoproj.io"},
		u.GroupVersionKind().GroupKind().String(),
	)
}

// SameDirectories reports whether two workloads have claims at the same directories.
func SameDirectories(a, b *unstructured.Unstructured) bool {
	directories := func(u *unstructured.Unstructured) (out []string) {
		for _, c := range containersOf(u) {
			for _, m := range c.mounts {
				if m.claim != "" && !m.readOnly {
					out = append(out, m.dir)
				}
			}
		}
		return out
	}
	return HasVolumes(a) == HasVolumes(b) && slices.Equal(directories(a), directories(b))
}

func containersOf(u *unstructured.Unstructured) []container { return containersIn(u, "containers") }

func containersIn(u *unstructured.Unstructured, list string) []container {
	if !IsWorkload(u) {
		return nil
	}

	volumes := map[string]mount{}
	for i, v := range values.MapsAt(u.Object, podPath("volumes")...) {
		volumes[values.StringAt(v, "name")] = mount{
			claim:      values.StringAt(v, "persistentVolumeClaim", "claimName"),
			volumePath: podPath("volumes", strconv.Itoa(i)),
			scratch: v["emptyDir"] != nil || v["ephemeral"] != nil ||
				len(v) == 1, // A volume without a source is an emptyDir.
		}
	}

	for _, name := range claimTemplates(u) {
		volumes[name] = mount{claim: name + "-" + u.GetName() + "-*"}
	}

	written := values.MapsAt(u.Object, podPath(list)...)
	out := make([]container, len(written))
	for i, fields := range written {
		out[i] = container{fields: fields, name: values.StringAt(fields, "name"), path: podPath(list, strconv.Itoa(i))}
		for j, written := range values.MapsAt(fields, "volumeMounts") {
			m := volumes[values.StringAt(written, "name")]
			m.dir, m.subPath = path.Join(
				"/",
				values.StringAt(written, "mountPath"),
			), cmp.Or(
				values.StringAt(written, "subPath"),
				values.StringAt(written, "subPathExpr"),
			)
			m.readOnly, m.path = written["readOnly"] == true, slices.Concat(
				out[i].path,
				values.Path{"volumeMounts", strconv.Itoa(j)},
			)
			out[i].mounts = append(out[i].mounts, m)
		}
	}

	return out
}

// claims returns those that the container writes to.
func (c container) claims() []string {
	var out []string
	for _, m := range c.mounts {
		if m.claim != "" && !m.readOnly && !slices.Contains(out, m.claim) {
			out = append(out, m.claim)
		}
	}
	return out
}

// WritesTo reports whether a long-running workload has a writable mount of a claim, which may be a
// pattern as in HiddenData.
func WritesTo(u *unstructured.Unstructured, claim string) bool {
	return slices.ContainsFunc(containersOf(u), func(c container) bool {
		return slices.ContainsFunc(c.claims(), func(own string) bool { return sameClaim(own, claim) })
	})
}

// sameClaim takes the pattern of a StatefulSet for the claim of its first pod.
func sameClaim(a, b string) bool {
	return strings.Replace(a, "*", "0", 1) == strings.Replace(b, "*", "0", 1)
}

// copiesFrom reports whether an init container of a workload mounts a claim, as one does that moves the data.
func copiesFrom(u *unstructured.Unstructured, claim string) bool {
	return slices.ContainsFunc(containersIn(u, "initContainers"), func(c container) bool {
		return c.mountsClaim(claim)
	})
}

func (c container) mountsClaim(claim string) bool {
	return slices.ContainsFunc(c.mounts, func(m mount) bool { return sameClaim(m.claim, claim) })
}

// containerPairs returns the containers that both states have. If all names change, the first ones belong together.
func containerPairs(before, after *unstructured.Unstructured) [][2]container {
	var out [][2]container
	old := containersOf(before)
	next := containersOf(after)
	for _, a := range old {
		for _, b := range next {
			if a.name == b.name {
				out = append(out, [2]container{a, b})
			}
		}
	}

	if len(out) == 0 && len(old) > 0 && len(next) > 0 {
		return [][2]container{{old[0], next[0]}}
	}

	return out
}

// resolve returns the mount that holds a directory of the container, and the folder of the volume
// that the directory is.
func (c container) resolve(dir string) (holder mount, folder string) {
	for _, m := range c.mounts {
		if rest, below := strings.CutPrefix(dir+"/", m.dir+"/"); below && len(m.dir) > len(holder.dir) {
			holder, folder = m, path.Join("/", m.subPath, rest)
		}
	}
	return holder, folder
}

// HiddenData is a directory in which a container no longer finds the files of its claim.
type HiddenData struct {
	// Message is a predicate of the workload, and Remedy says what to do.
	Message, Remedy string
	// Claim is the name of the claim, or a pattern for those of a StatefulSet.
	Claim string
	// Unmounted says that the container no longer has the claim at all, and Replacement is the one
	// that it has there instead, if any.
	Unmounted   bool
	Replacement string
	// Paths lead to the fields of the new state that may cause it, the likeliest first.
	Paths []values.Path
}

var disposable = regexp.MustCompile(`(?i)(^|[/._-])(te?mp|caches?|logs?|run|sockets?|transcodes?|shm)([/._-]|$)`)

// FindHiddenData returns the directories of a workload that an update moves to another folder of their
// claim, or away from that claim. It has at most one for each claim. SameClaims is false if the new
// state is in another namespace or cluster.
func FindHiddenData(before, after *unstructured.Unstructured, sameClaims bool) []HiddenData {
	var out []HiddenData
	for _, pair := range containerPairs(before, after) {
		var found []HiddenData
		for _, m := range slices.Concat(pair[0].mounts, pair[1].mounts) {
			found = append(found, hiddenAt(m.dir, pair[0], pair[1], sameClaims))
		}

		if sameClaims && !upgradesFiles(after) {
			found = append(found, movedDataDirectory(pair[0], pair[1]))
		}

		for _, h := range found {
			reported := slices.ContainsFunc(out, func(other HiddenData) bool { return other.Claim == h.Claim })
			copied := sameClaims && h.Replacement != "" && copiesFrom(after, h.Claim)
			if h.Message != "" && !reported && !copied {
				out = append(out, h)
			}
		}
	}

	return out
}

// hiddenAt has no Message if a directory keeps its files, or had none worth keeping.
func hiddenAt(dir string, before, after container, sameClaims bool) HiddenData {
	old, from := before.resolve(dir)
	next, to := after.resolve(dir)
	if old.claim == "" || old.readOnly || disposable.MatchString(dir) || values.Unknown(old.claim+next.claim+from+to) {
		return HiddenData{}
	}

	h := HiddenData{
		Claim:  old.claim,
		Paths:  []values.Path{next.path, next.volumePath},
		Remedy: "mount the claim there as before",
	}
	switch {
	case next.scratch:
		h.Message = fmt.Sprintf(
			"mounts an emptyDir or ephemeral volume at %s, which hides the data of claim %s and is lost with each pod",
			dir,
			old.claim,
		)
	case !sameClaims || !after.mountsClaim(old.claim):
		h.Unmounted = true
		h.Replacement = next.claim
		h.Message = fmt.Sprintf("starts without its data at %s: it no longer mounts claim %s", dir, old.claim)
		h.Paths = append(h.Paths, slices.Concat(after.path, values.Path{"volumeMounts"}))
	case next.claim != "" && !sameClaim(next.claim, old.claim) && before.mountsClaim(next.claim):
		h.Message = fmt.Sprintf(
			"starts without its data at %s: it mounts claim %s there, and the data is in claim %s",
			dir,
			next.claim,
			old.claim,
		)
	case sameClaim(next.claim, old.claim) && from != to:
		h.Message = fmt.Sprintf(
			"starts without its data at %s: the subPath now selects folder %s of claim %s, and the data is in %s",
			dir,
			to,
			old.claim,
			from,
		)
		h.Remedy = "keep the old subPath"
		h.Paths = slices.Insert(h.Paths, 0, slices.Concat(next.path, values.Path{"subPath"}))
	}

	return h
}
