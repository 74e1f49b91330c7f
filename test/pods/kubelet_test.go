package pods_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
)

// kubelet runs a pod in bubblewrap, with the programs of this machine and the scripts of GitLab's images in place of
// an image. Only Rails is a stand-in.
type kubelet struct {
	t             *testing.T
	gitLabVersion string
	// objects are the rendered objects, which include the ConfigMaps.
	objects []*unstructured.Unstructured
	// secret returns the content of a key of a Secret, and whether it exists.
	secret func(name, key string) (string, bool)
}

// runJob runs the pod of a Job, and returns the result that the operator reads from it, and the log.
func (k kubelet) runJob(manifest *unstructured.Unstructured) (upgrade.Result, string) {
	k.t.Helper()

	var job batchv1.Job
	k.must(runtime.DefaultUnstructuredConverter.FromUnstructured(manifest.Object, &job))

	status, log := k.runPod(&job.Spec.Template)
	pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}}}
	return upgrade.ResultOf(manifest, []corev1.Pod{pod}), log
}

// runPod runs the init container "configure" and then the main container, whose status and log it returns.
func (k kubelet) runPod(pod *corev1.PodTemplateSpec) (corev1.ContainerStatus, string) {
	k.t.Helper()

	dir := k.t.TempDir()
	for _, volume := range pod.Spec.Volumes {
		k.must(os.MkdirAll(filepath.Join(dir, volume.Name), 0o750))
		for path, text := range k.volumeFiles(pod, volume.VolumeSource) {
			k.writeFile(filepath.Join(dir, volume.Name, path), text)
		}
	}

	for _, container := range pod.Spec.InitContainers {
		if container.Name != "configure" {
			continue
		}
		if ended, log := k.runContainer(dir, container); ended.ExitCode != 0 {
			k.t.Fatalf("configure failed:\n%s", log)
		}
	}

	index := slices.IndexFunc(pod.Spec.Containers, func(container corev1.Container) bool {
		return container.Name == "migrations" || container.Name == "toolbox"
	})
	main := pod.Spec.Containers[index]
	ended, log := k.runContainer(dir, main)
	return corev1.ContainerStatus{Name: main.Name, State: corev1.ContainerState{Terminated: &ended}}, log
}

// volumeFiles returns the content of each file of a volume, by its path.
func (k kubelet) volumeFiles(pod *corev1.PodTemplateSpec, volume corev1.VolumeSource) map[string]string {
	var sources []corev1.VolumeProjection
	switch {
	case volume.DownwardAPI != nil:
		return servers.Files(pod)
	case volume.ConfigMap != nil:
		sources = []corev1.VolumeProjection{{ConfigMap: &corev1.ConfigMapProjection{
			LocalObjectReference: volume.ConfigMap.LocalObjectReference,
			Items:                volume.ConfigMap.Items,
		}}}
	case volume.Projected != nil:
		sources = volume.Projected.Sources
	}

	files := map[string]string{}
	for _, source := range sources {
		if source.ConfigMap != nil {
			k.addConfigMap(files, source.ConfigMap)
		}
		if source.Secret == nil {
			continue
		}
		for _, item := range source.Secret.Items {
			if text, found := k.secret(source.Secret.Name, item.Key); found {
				files[item.Path] = text
			}
		}
	}
	return files
}

// addConfigMap adds the listed keys of a ConfigMap to the files, or all keys if none are listed.
func (k kubelet) addConfigMap(files map[string]string, source *corev1.ConfigMapProjection) {
	for _, obj := range k.objects {
		if obj.GetKind() != "ConfigMap" || obj.GetName() != source.Name {
			continue
		}

		data, _, _ := unstructured.NestedMap(obj.Object, "data")
		for key, value := range data {
			text, _ := value.(string)
			index := slices.IndexFunc(source.Items, func(item corev1.KeyToPath) bool { return item.Key == key })
			if index >= 0 {
				files[source.Items[index].Path] = text
			} else if len(source.Items) == 0 {
				files[key] = text
			}
		}
	}
}

// runContainer runs a container on a folder of volumes, and returns how it ended, and its log.
func (k kubelet) runContainer(volumes string, container corev1.Container) (corev1.ContainerStateTerminated, string) {
	k.t.Helper()

	dir := k.t.TempDir()
	report := filepath.Join(dir, "report")
	k.writeFile(report, "")
	k.writeFile(filepath.Join(dir, "gitlab", "VERSION"), "18.11.4-ee\n")
	k.writeFile(filepath.Join(dir, "gitlab", "config", ".keep"), "")

	args := k.imageArgs(report, filepath.Join(dir, "gitlab"))
	args = append(args, mountArgs(volumes, container.VolumeMounts)...)
	if len(container.Command) == 0 {
		container.Command = []string{"/opt/toolbox/bin/entrypoint.sh"}
	}
	for _, arg := range slices.Concat(container.Command, container.Args) {
		args = append(args, strings.ReplaceAll(arg, "$$", "$"))
	}

	cmd := exec.Command("bwrap", args...)
	cmd.Env = k.variables(container)
	log, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		k.t.Fatal(err)
	}

	message, err := os.ReadFile(report)
	k.must(err)
	ended := corev1.ContainerStateTerminated{ExitCode: int32(cmd.ProcessState.ExitCode()), Message: string(message)}
	return ended, string(log)
}

// imageArgs returns the arguments of bwrap that imitate the toolbox image.
func (k kubelet) imageArgs(terminationLog, railsRoot string) []string {
	k.t.Helper()

	scripts := os.Getenv("IMAGE_SCRIPTS")
	standIns, err := filepath.Abs("testdata")
	k.must(err)
	args := []string{
		"--unshare-user", "--unshare-pid", "--die-with-parent",
		"--uid", "1000", "--gid", "1000",
		"--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp",
		"--dir", "/home/git",
		"--bind", terminationLog, corev1.TerminationMessagePathDefault,
		"--bind", railsRoot, "/srv/gitlab",
		"--ro-bind", standIns, "/opt/rails",
		"--ro-bind", filepath.Join(scripts, "gitlab-base", "scripts"), "/scripts",
		"--ro-bind", filepath.Join(scripts, "gitlab-toolbox", "scripts"), "/opt/toolbox",
	}

	fromHost := []string{
		"/usr", "/bin", "/lib", "/lib64", "/etc/alternatives", "/etc/ld.so.cache", "/etc/magic",
		filepath.Dir(os.Getenv("POSTGRESQL_17")),
	}
	for _, path := range fromHost {
		args = append(args, "--ro-bind-try", path, path)
	}
	return args
}

// mountArgs returns the arguments of bwrap that mount the volumes, outer folders first.
func mountArgs(volumes string, mounts []corev1.VolumeMount) []string {
	byPathLength := func(a, b corev1.VolumeMount) int { return cmp.Compare(len(a.MountPath), len(b.MountPath)) }

	var args []string
	for _, mount := range slices.SortedFunc(slices.Values(mounts), byPathLength) {
		option := "--bind-try"
		if mount.ReadOnly {
			option = "--ro-bind-try"
		}
		args = append(args, option, filepath.Join(volumes, mount.Name, mount.SubPath), mount.MountPath)
	}
	return args
}

// variables returns the environment of a container, each entry as NAME=VALUE.
func (k kubelet) variables(container corev1.Container) []string {
	variables := []string{
		"HOME=/home/git",
		"LANG=C.UTF-8",
		"RUBYLIB=/opt/toolbox/lib",
		"PATH=/opt/rails:/opt/toolbox/bin:" + os.Getenv("POSTGRESQL_17") + ":/usr/bin:/bin",
	}
	for _, env := range container.Env {
		value, found := strings.ReplaceAll(env.Value, "$$", "$"), true
		if env.ValueFrom != nil && env.ValueFrom.SecretKeyRef != nil {
			value, found = k.secret(env.ValueFrom.SecretKeyRef.Name, env.ValueFrom.SecretKeyRef.Key)
		}
		if found {
			variables = append(variables, env.Name+"="+value)
		}
	}
	return variables
}

// writeFile creates a file and its folders.
func (k kubelet) writeFile(name, text string) {
	k.t.Helper()

	k.must(os.MkdirAll(filepath.Dir(name), 0o750))
	k.must(os.WriteFile(name, []byte(text), 0o600))
}

// must stops the test on an error.
func (k kubelet) must(err error) {
	k.t.Helper()

	if err != nil {
		k.t.Fatal(err)
	}
}
