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

func containersOf(u *unstructured.Unstructured) []container {
	if !slices.Contains([]string{"Deployment.apps", kindStatefulSet, "DaemonSet.apps", "Rollout.argoproj.io"}, u.GroupVersionKind().GroupKind().String()) {
		return nil
	}
	volumes := map[string]mount{}
	for i, v := range values.MapsAt(u.Object, podPath("volumes")...) {
		volumes[values.StringAt(v, "name")] = mount{
			claim: values.StringAt(v, "persistentVolumeClaim", "claimName"), volumePath: podPath("volumes", strconv.Itoa(i)),
			scratch: v["emptyDir"] != nil || v["ephemeral"] != nil || len(v) == 1, // A volume without a source is an emptyDir.
		}
	}
	for _, name := range claimTemplates(u) {
		volumes[name] = mount{claim: name + "-" + u.GetName() + "-*"}
	}
	written := values.MapsAt(u.Object, podPath("containers")...)
	out := make([]container, len(written))
	for i, fields := range written {
		out[i] = container{fields: fields, name: values.StringAt(fields, "name"), path: podPath("containers", strconv.Itoa(i))}
		for j, written := range values.MapsAt(fields, "volumeMounts") {
			m := volumes[values.StringAt(written, "name")]
			m.dir, m.subPath = path.Join("/", values.StringAt(written, "mountPath")), cmp.Or(values.StringAt(written, "subPath"), values.StringAt(written, "subPathExpr"))
			m.readOnly, m.path = written["readOnly"] == true, slices.Concat(out[i].path, values.Path{"volumeMounts", strconv.Itoa(j)})
			out[i].mounts = append(out[i].mounts, m)
		}
	}
	return out
}

// containerPairs returns the containers that both states have. A single one may change its name.
func containerPairs(before, after *unstructured.Unstructured) [][2]container {
	var out [][2]container
	old, next := containersOf(before), containersOf(after)
	for _, a := range old {
		for _, b := range next {
			if a.name == b.name || len(old) == 1 && len(next) == 1 {
				out = append(out, [2]container{a, b})
			}
		}
	}
	return out
}

// resolve returns the mount that holds a directory of the container, and the folder of the volume that the directory is.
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
	// Paths lead to the fields of the new state that may cause it, the likeliest first.
	Paths []values.Path
}

var disposable = regexp.MustCompile(`(?i)(^|[/._-])(te?mp|caches?|logs?|run|sockets?|transcodes?|shm)([/._-]|$)`)

// Hidden returns the directories of a workload that an update moves to another folder of their claim, or to a volume that starts empty.
// It has at most one for each claim.
func Hidden(before, after *unstructured.Unstructured) []HiddenData {
	var out []HiddenData
	for _, pair := range containerPairs(before, after) {
		for _, m := range slices.Concat(pair[0].mounts, pair[1].mounts) {
			old, from := pair[0].resolve(m.dir)
			next, to := pair[1].resolve(m.dir)
			reported := slices.ContainsFunc(out, func(h HiddenData) bool { return h.Claim == old.claim })
			if old.claim == "" || old.readOnly || reported || disposable.MatchString(m.dir) || values.Unknown(old.claim+next.claim+from+to) {
				continue
			}
			h := HiddenData{Claim: old.claim, Paths: []values.Path{next.path, next.volumePath}}
			switch {
			case next.scratch:
				h.Message = fmt.Sprintf("mounts an emptyDir or ephemeral volume at %s, which hides the data of claim %s and is lost with each pod", m.dir, old.claim)
				h.Remedy = "mount the claim there as before"
			case next.claim == old.claim && from != to:
				h.Message = fmt.Sprintf("starts without its data at %s: the subPath now selects folder %s of claim %s, and the data is in %s", m.dir, to, old.claim, from)
				h.Remedy = "keep the old subPath, or first move the files on the volume"
				h.Paths = slices.Insert(h.Paths, 0, slices.Concat(next.path, values.Path{"subPath"}))
			default:
				continue
			}
			out = append(out, h)
		}
	}
	return out
}
