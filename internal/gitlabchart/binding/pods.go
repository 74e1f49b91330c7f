package binding

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// backups is the name of the bindings for the toolbox's bucket and object store.
const backups = "backups"

// readPods records the data locations that pod specs show: the Secrets with encryption and host keys, the volumes
// with data, and the destination of backups.
func (r *reader) readPods() {
	r.readKeySecret(RailsKeys, layout.SecretFile.IsRailsKeys, railsApps()...)
	if !r.hasKind(RailsKeys) {
		r.readKeySecret(RailsKeys, layout.SecretFile.MayHoldRailsKeys, railsApps()...)
	}
	r.readHostKeys()
	r.readKeySecret(UnsealKey, layout.SecretFile.IsUnsealSecret, layout.OpenBao)

	r.readDataVolumes()
	r.readBackupDestination()
}

// readHostKeys records the Secret with the SSH host keys. Since chart 10.6, GitLab Shell mounts that Secret directly.
// Earlier charts copy the keys in an init container, so only the name of the volume identifies the Secret.
func (r *reader) readHostKeys() {
	if mounted := r.secretKeyAt(layout.HostKeyFile, layout.Shell); mounted.Name != "" {
		r.add(HostKeys, "", Place{Type: typeSecret, Name: mounted.Name})
		return
	}

	r.readKeySecret(HostKeys, layout.SecretFile.IsHostKeys, layout.Shell)
}

// readKeySecret records the first matching Secret that the components mount as the location of a kind of keys.
func (r *reader) readKeySecret(kind Kind, matches func(layout.SecretFile) bool, apps ...string) {
	if file, found := r.findSecretFile(matches, apps...); found {
		r.add(kind, "", Place{Type: typeSecret, Name: file.Secret})
	}
}

// readDataVolumes records the volumes of Gitaly and of the bundled MinIO and PostgreSQL.
func (r *reader) readDataVolumes() {
	for _, gitaly := range r.gitalyStatefulSets() {
		r.add(Volume, gitaly.GetName(), repositoriesVolume(gitaly))
		r.readGitalyFolder(gitaly)
	}

	dataFolders := map[string]string{"minio": "/export", "postgresql": "/bitnami/postgresql"}
	for app, folder := range dataFolders {
		for _, workload := range r.workloads(app) {
			r.add(Volume, workload.GetName(), volumeAt(workload, folder))
		}
	}
}

// readBackupDestination records the object store and the bucket that the toolbox uploads backups to.
func (r *reader) readBackupDestination() {
	if file, found := r.findSecretFile(layout.SecretFile.IsBackupStore, layout.Toolbox); found {
		r.add(ObjectStore, backups, secretKeyPlace(file))
	}

	for _, toolbox := range r.workloads(layout.Toolbox) {
		for _, container := range values.MapsAt(podSpecOf(toolbox), "containers") {
			for _, variable := range values.MapsAt(container, "env") {
				if variable["name"] == layout.BackupBucketVariable {
					r.add(Bucket, backups, namedPlace(references.ScalarText(variable["value"])))
				}
			}
		}
	}
}

// findSecretFile returns the first matching Secret or Secret key in the volumes of the components.
func (r *reader) findSecretFile(matches func(layout.SecretFile) bool, apps ...string) (layout.SecretFile, bool) {
	for _, workload := range r.workloads(apps...) {
		for _, file := range layout.SecretFiles(podSpecOf(workload)) {
			if matches(file) {
				return file, true
			}
		}
	}
	return layout.SecretFile{}, false
}

// secretKeyAt returns the Secret key that the components read at a file path, or the zero Place if there is none.
func (r *reader) secretKeyAt(filePath string, apps ...string) Place {
	for _, workload := range r.workloads(apps...) {
		if file, found := layout.SecretFileAt(podSpecOf(workload), filePath); found {
			return secretKeyPlace(file)
		}
	}
	return Place{}
}

func secretKeyPlace(file layout.SecretFile) Place {
	return Place{Type: typeSecretKey, Name: file.Secret, Key: file.Key}
}

// repositoriesVolume returns the volume with the repositories of a Gitaly StatefulSet, or the zero Place if the
// volume is unknown.
func repositoriesVolume(gitaly *unstructured.Unstructured) Place {
	place := volumeAt(gitaly, layout.RepositoriesFolder)
	if !place.isEphemeral() {
		return place
	}

	// If Gitaly mounts its claim at an unexpected path, the repositories may well be there.
	container := findContainer(gitaly, "containers", layout.Gitaly)
	for _, mount := range values.MapsAt(container, "volumeMounts") {
		if name, isString := mount["name"].(string); isString && hasClaimTemplate(gitaly, name) {
			return Place{}
		}
	}
	return place
}

// volumeAt returns the volume that holds a folder in the containers of a workload.
// A folder that is in an emptyDir, or in no volume at all, is on the pod's own disk.
func volumeAt(workload *unstructured.Unstructured, folder string) Place {
	podSpec := podSpecOf(workload)
	mount := findInnermostMount(podSpec, folder)
	volumeName := values.StringAt(mount, "name")
	subPath := values.StringAt(mount, "subPath")

	if hasClaimTemplate(workload, volumeName) {
		return Place{Type: typeClaimTemplate, Name: volumeName, Folder: subPath}
	}

	for _, volume := range values.MapsAt(podSpec, "volumes") {
		if volume["name"] != volumeName || isEmptyDir(volume) {
			continue
		}

		if claim := values.StringAt(volume, "persistentVolumeClaim", "claimName"); claim != "" {
			return Place{Type: typeClaim, Name: claim, Folder: subPath}
		}
		return Place{Type: typeVolume, Name: volumeName, Folder: subPath}
	}

	return Place{Type: typePodDisk}
}

// findInnermostMount returns the volume mount with the longest path that contains a folder, or nil.
func findInnermostMount(podSpec map[string]any, folder string) map[string]any {
	var innermost map[string]any
	for _, container := range values.MapsAt(podSpec, "containers") {
		for _, mount := range values.MapsAt(container, "volumeMounts") {
			mountPath := values.StringAt(mount, "mountPath")
			containsFolder := strings.HasPrefix(folder+"/", strings.TrimSuffix(mountPath, "/")+"/")
			if containsFolder && len(mountPath) > len(values.StringAt(innermost, "mountPath")) {
				innermost = mount
			}
		}
	}
	return innermost
}

func hasClaimTemplate(workload *unstructured.Unstructured, name string) bool {
	templates := values.MapsAt(workload.Object, "spec", "volumeClaimTemplates")
	return slices.ContainsFunc(templates, func(template map[string]any) bool {
		return values.StringAt(template, "metadata", "name") == name
	})
}

// isEmptyDir reports whether a volume is an emptyDir, which is also the default for a volume that has only a name.
func isEmptyDir(volume map[string]any) bool {
	_, isExplicit := volume["emptyDir"]
	return isExplicit || len(volume) == 1
}
