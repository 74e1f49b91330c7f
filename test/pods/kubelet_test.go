// Package pods_test runs the pods of the preflight and the backup, made from the published charts, under the scripts of GitLab's
// images and against real servers. Only Rails is a stand-in.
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

// kubelet plays a pod in bubblewrap, with the programs of this machine in place of an image.
type kubelet struct {
	t             *testing.T
	gitLabVersion string
	// objects have the ConfigMaps, and secret gives the keys of Secrets.
	objects []*unstructured.Unstructured
	secret  func(name, key string) (string, bool)
}

// job plays the pod of a Job, and returns what the operator makes of it, and the log.
func (k kubelet) job(u *unstructured.Unstructured) (upgrade.Result, string) {
	k.t.Helper()
	var job batchv1.Job
	k.must(runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &job))
	status, log := k.pod(&job.Spec.Template)
	return upgrade.ResultOf(u, []corev1.Pod{{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{status}}}}), log
}

// pod runs the init container configure, and then the main container through the entry point of the toolbox image.
func (k kubelet) pod(pod *corev1.PodTemplateSpec) (corev1.ContainerStatus, string) {
	k.t.Helper()
	dir := k.t.TempDir()
	for _, v := range pod.Spec.Volumes {
		k.must(os.MkdirAll(filepath.Join(dir, v.Name), 0o750))
		for path, text := range k.files(pod, v.VolumeSource) {
			k.write(filepath.Join(dir, v.Name, path), text)
		}
	}
	named := func(list []corev1.Container, names ...string) corev1.Container {
		return list[slices.IndexFunc(list, func(c corev1.Container) bool { return slices.Contains(names, c.Name) })]
	}
	for _, c := range pod.Spec.InitContainers {
		if c.Name != "configure" {
			continue
		}
		if ended, log := k.run(dir, c); ended.ExitCode != 0 {
			k.t.Fatalf("configure failed:\n%s", log)
		}
	}
	main := named(pod.Spec.Containers, "migrations", "toolbox")
	ended, log := k.run(dir, main)
	return corev1.ContainerStatus{Name: main.Name, State: corev1.ContainerState{Terminated: &ended}}, log
}

func (k kubelet) files(pod *corev1.PodTemplateSpec, v corev1.VolumeSource) map[string]string {
	var sources []corev1.VolumeProjection
	switch {
	case v.DownwardAPI != nil:
		return servers.Files(pod)
	case v.ConfigMap != nil:
		sources = []corev1.VolumeProjection{{ConfigMap: &corev1.ConfigMapProjection{LocalObjectReference: v.ConfigMap.LocalObjectReference, Items: v.ConfigMap.Items}}}
	case v.Projected != nil:
		sources = v.Projected.Sources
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

func (k kubelet) addConfigMap(files map[string]string, source *corev1.ConfigMapProjection) {
	for _, o := range k.objects {
		if o.GetKind() != "ConfigMap" || o.GetName() != source.Name {
			continue
		}
		data, _, _ := unstructured.NestedMap(o.Object, "data")
		for key, value := range data {
			text, _ := value.(string)
			if at := slices.IndexFunc(source.Items, func(item corev1.KeyToPath) bool { return item.Key == key }); at >= 0 {
				files[source.Items[at].Path] = text
			} else if len(source.Items) == 0 {
				files[key] = text
			}
		}
	}
}

func (k kubelet) run(volumes string, c corev1.Container) (corev1.ContainerStateTerminated, string) {
	k.t.Helper()
	dir, scripts, postgresql := k.t.TempDir(), os.Getenv("IMAGE_SCRIPTS"), os.Getenv("POSTGRESQL_17")
	standIns, err := filepath.Abs("testdata")
	k.must(err)
	report := filepath.Join(dir, "report")
	k.write(report, "")
	k.write(filepath.Join(dir, "gitlab", "VERSION"), "18.11.4-ee\n")
	k.write(filepath.Join(dir, "gitlab", "config", ".keep"), "")
	args := []string{
		"--unshare-user", "--unshare-pid", "--die-with-parent", "--uid", "1000", "--gid", "1000", "--dev", "/dev", "--proc", "/proc", "--tmpfs", "/tmp", "--dir", "/home/git",
		"--bind", report, corev1.TerminationMessagePathDefault, "--bind", filepath.Join(dir, "gitlab"), "/srv/gitlab", "--ro-bind", standIns, "/opt/rails",
		"--ro-bind", filepath.Join(scripts, "gitlab-base", "scripts"), "/scripts", "--ro-bind", filepath.Join(scripts, "gitlab-toolbox", "scripts"), "/opt/toolbox",
	}
	for _, path := range []string{"/usr", "/bin", "/lib", "/lib64", "/etc/alternatives", "/etc/ld.so.cache", "/etc/magic", filepath.Dir(postgresql)} {
		args = append(args, "--ro-bind-try", path, path)
	}
	for _, m := range slices.SortedFunc(slices.Values(c.VolumeMounts), func(a, b corev1.VolumeMount) int { return cmp.Compare(len(a.MountPath), len(b.MountPath)) }) {
		args = append(args, map[bool]string{false: "--bind-try", true: "--ro-bind-try"}[m.ReadOnly], filepath.Join(volumes, m.Name, m.SubPath), m.MountPath)
	}
	if len(c.Command) == 0 {
		c.Command = []string{"/opt/toolbox/bin/entrypoint.sh"}
	}
	for _, arg := range slices.Concat(c.Command, c.Args) {
		args = append(args, strings.ReplaceAll(arg, "$$", "$"))
	}
	cmd := exec.Command("bwrap", args...)
	cmd.Env = []string{"HOME=/home/git", "LANG=C.UTF-8", "RUBYLIB=/opt/toolbox/lib", "PATH=/opt/rails:/opt/toolbox/bin:" + postgresql + ":/usr/bin:/bin"}
	for _, env := range c.Env {
		value, found := strings.ReplaceAll(env.Value, "$$", "$"), true
		if env.ValueFrom != nil && env.ValueFrom.SecretKeyRef != nil {
			value, found = k.secret(env.ValueFrom.SecretKeyRef.Name, env.ValueFrom.SecretKeyRef.Key)
		}
		if found {
			cmd.Env = append(cmd.Env, env.Name+"="+value)
		}
	}
	log, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		k.t.Fatal(err)
	}
	message, err := os.ReadFile(report)
	k.must(err)
	return corev1.ContainerStateTerminated{ExitCode: int32(cmd.ProcessState.ExitCode()), Message: string(message)}, string(log)
}

func (k kubelet) write(name, text string) {
	k.t.Helper()
	k.must(os.MkdirAll(filepath.Dir(name), 0o750))
	k.must(os.WriteFile(name, []byte(text), 0o600))
}

func (k kubelet) must(err error) {
	k.t.Helper()
	if err != nil {
		k.t.Fatal(err)
	}
}
