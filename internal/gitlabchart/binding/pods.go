package binding

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func secretKey(f layout.SecretFile) Place {
	return Place{Type: typeSecretKey, Name: f.Secret, Key: f.Key}
}

// railsApps are the components that run Rails and keep running. All of them get the same keys and stores.
func railsApps() []string { return []string{layout.Webservice, layout.Sidekiq, layout.Toolbox} }

// workloads returns the Deployments and StatefulSets of some components, in the order of those.
func (r *reader) workloads(apps ...string) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, app := range apps {
		for _, u := range r.objects {
			if (u.GetKind() == "Deployment" || u.GetKind() == "StatefulSet") && layout.ComponentOf(u) == app {
				out = append(out, u)
			}
		}
	}
	return out
}

func (r *reader) jobs(app string) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(r.objects), func(u *unstructured.Unstructured) bool {
		return u.GetKind() != "Job" || layout.ComponentOf(u) != app
	})
}

// configMapsOf returns the names of the ConfigMaps in the volumes of some workloads.
func configMapsOf(workloads []*unstructured.Unstructured) []string {
	var names []string
	for _, u := range workloads {
		pod, _ := references.PodOf(u)
		for _, volume := range values.MapsAt(pod.Spec, "volumes") {
			for _, source := range append(values.MapsAt(volume, "projected", "sources"), volume) {
				if name := values.StringAt(source, "configMap", "name"); name != "" {
					names = append(names, name)
				}
			}
		}
	}
	return names
}

// gitalies returns Gitaly's StatefulSets. Values can change their names and labels, but not their container.
func (r *reader) gitalies() []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(r.objects), func(u *unstructured.Unstructured) bool {
		return u.GetKind() != "StatefulSet" || containerOf(u, "containers", layout.Gitaly) == nil
	})
}

// containerOf returns a container from one of the lists of a workload's pod, or nil.
func containerOf(u *unstructured.Unstructured, list, name string) map[string]any {
	for _, container := range values.MapsAt(u.Object, "spec", "template", "spec", list) {
		if container["name"] == name {
			return container
		}
	}
	return nil
}

// secret returns the first Secret that some components mount and that fits.
func (r *reader) secret(fits func(layout.SecretFile) bool, apps ...string) (layout.SecretFile, bool) {
	for _, u := range r.workloads(apps...) {
		pod, _ := references.PodOf(u)
		all := layout.SecretFiles(pod.Spec)
		if i := slices.IndexFunc(all, fits); i >= 0 {
			return all[i], true
		}
	}
	return layout.SecretFile{}, false
}

// secretAt returns the key of a Secret that some components read as a file. It is zero if none does.
func (r *reader) secretAt(path string, apps ...string) Place {
	for _, u := range r.workloads(apps...) {
		pod, _ := references.PodOf(u)
		if file, found := layout.SecretFileAt(pod.Spec, path); found {
			return secretKey(file)
		}
	}
	return Place{}
}

// readPods finds the Secrets with keys, and the volumes with data.
func (r *reader) readPods() {
	for _, row := range []struct {
		kind Kind
		apps []string
		fits func(layout.SecretFile) bool
	}{
		{RailsKeys, railsApps(), layout.SecretFile.IsRailsKeys},
		{RailsKeys, railsApps(), layout.SecretFile.MayHoldRailsKeys},
		{HostKeys, []string{layout.Shell}, layout.SecretFile.IsHostKeys},
		{UnsealKey, []string{layout.OpenBao}, layout.SecretFile.IsUnsealSecret},
	} {
		if r.has(row.kind) {
			continue
		}
		if file, found := r.secret(row.fits, row.apps...); found {
			r.add(row.kind, "", Place{Type: typeSecret, Name: file.Secret})
		}
	}

	for _, u := range r.gitalies() {
		r.add(Volume, u.GetName(), repositoriesOf(u))
	}

	if file, found := r.secret(layout.SecretFile.IsBackupStore, layout.Toolbox); found {
		r.add(ObjectStore, backups, secretKey(file))
	}

	for app, folder := range map[string]string{"minio": "/export", "postgresql": "/bitnami/postgresql"} {
		for _, u := range r.workloads(app) {
			r.add(Volume, u.GetName(), volumeAt(u, folder))
		}
	}

	for _, u := range r.workloads(layout.Toolbox) {
		pod, _ := references.PodOf(u)
		for _, container := range values.MapsAt(pod.Spec, "containers") {
			for _, variable := range values.MapsAt(container, "env") {
				if variable["name"] == layout.BackupBucketVariable {
					r.add(Bucket, backups, named(references.Text(variable["value"])))
				}
			}
		}
	}
}

// backups is the name of the toolbox's bucket and store.
const backups = "backups"

// repositoriesOf returns the volume of a Gitaly's repositories. It is zero if the pods mount their
// claim at a path that we do not know.
func repositoriesOf(gitaly *unstructured.Unstructured) Place {
	place := volumeAt(gitaly, layout.RepositoriesFolder)
	if !place.losesData() {
		return place
	}
	mounts := values.MapsAt(containerOf(gitaly, "containers", layout.Gitaly), "volumeMounts")
	for _, claim := range values.MapsAt(gitaly.Object, "spec", "volumeClaimTemplates") {
		if slices.ContainsFunc(mounts, func(mount map[string]any) bool {
			return mount["name"] == values.StringAt(claim, "metadata", "name")
		}) {
			return Place{}
		}
	}
	return place
}

// volumeAt returns the volume that holds a folder of a workload's containers.
func volumeAt(u *unstructured.Unstructured, folder string) Place {
	pod, _ := references.PodOf(u)
	var mount map[string]any
	for _, container := range values.MapsAt(pod.Spec, "containers") {
		for _, m := range values.MapsAt(container, "volumeMounts") {
			at := values.StringAt(m, "mountPath")
			if strings.HasPrefix(folder+"/", strings.TrimSuffix(at, "/")+"/") &&
				len(at) > len(values.StringAt(mount, "mountPath")) {
				mount = m
			}
		}
	}

	name := values.StringAt(mount, "name")
	subPath := values.StringAt(mount, "subPath")
	for _, claim := range values.MapsAt(u.Object, "spec", "volumeClaimTemplates") {
		if values.StringAt(claim, "metadata", "name") == name {
			return Place{Type: typeClaimTemplate, Name: name, Folder: subPath}
		}
	}

	for _, volume := range values.MapsAt(pod.Spec, "volumes") {
		if _, temporary := volume["emptyDir"]; volume["name"] != name || temporary || len(volume) == 1 {
			continue
		}
		if claim := values.StringAt(volume, "persistentVolumeClaim", "claimName"); claim != "" {
			return Place{Type: typeClaim, Name: claim, Folder: subPath}
		}
		return Place{Type: typeVolume, Name: name, Folder: subPath}
	}

	return Place{Type: typePodDisk}
}
