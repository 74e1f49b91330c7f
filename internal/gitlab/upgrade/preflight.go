package upgrade

import (
	_ "embed" // for the script
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// The kubelet expands $(NAME) and $$ in arguments, so the script has no dollar sign.
//
//go:embed preflight.rb
var preflightScript string

// Preflight says what the Job checks.
type Preflight struct {
	Preparation
	// GitLabVersion is the version that the hop migrates to.
	GitLabVersion string
	// SkipBatched leaves out the check for pending batched background migrations.
	SkipBatched bool
	// Running are the live workloads, whose images are not pulled again, with the Services and the
	// ConfigMaps of the toolbox.
	Running []*unstructured.Unstructured
}

// ErrNoMigrations says that the chart renders no Job to take the image and the connections from.
var ErrNoMigrations = errors.New("the chart renders no migrations Job")

// annotationMinimum has the PostgreSQL version that a preflight Job asks for, and annotationConfig
// starts the names of the pod annotations that hold its files.
const (
	annotationMinimum = "operator.gitlab.com/minimum-postgresql"
	annotationConfig  = "preflight.operator.gitlab.com/"
)

// minimumPostgreSQL is the oldest major that a GitLab version runs on, 0 where that is not known.
func minimumPostgreSQL(gitLabVersion string) int {
	switch v := versioning.OfTag(gitLabVersion); {
	case v == nil || v.Major() < 17:
		return 0
	case v.Major() == 17:
		return 14
	case v.Major() == 18:
		return 16
	}
	return 17
}

// minimumRedis is the oldest major of Redis that a GitLab version runs on, 0 where that is not checked.
func minimumRedis(gitLabVersion string) int {
	if v := versioning.OfTag(gitLabVersion); v != nil && v.Major() >= 19 {
		return redisForGitLab19
	}
	return 0
}

const redisForGitLab19 = 7

// Job returns the preflight Job for the rendered objects of the new chart. Its pod is that of the
// migrations, so it has their image, credentials, certificates and network policies, and it needs
// no other object of the new chart.
func (c Preflight) Job(objects []*unstructured.Unstructured) (*unstructured.Unstructured, error) {
	migrations := Split(objects).Migrations
	if migrations == nil {
		return nil, ErrNoMigrations
	}

	pod, main, err := podOf(migrations, containerMigrations)
	if err != nil {
		return nil, err
	}

	minimum := strconv.Itoa(minimumPostgreSQL(c.GitLabVersion))
	batched := "check-batched"
	if c.SkipBatched {
		batched = "skip-batched"
	}

	// The image's entry point stays: it renders the configuration.
	main.Args = []string{
		"ruby",
		"-e",
		preflightScript,
		corev1.TerminationMessagePathDefault,
		minimum,
		batched,
		strconv.Itoa(minimumRedis(c.GitLabVersion)),
	}
	main.Env = append(main.Env, databaseEnv(otherDatabases(objects))...)
	if removed := removedEnv(c.Running, objects); removed != nil {
		main.Env = slices.Concat(main.Env, removed, registryStorageEnv(objects))
	}

	reports(pod, main)
	addPulls(pod, *main, objects, c.Running)
	for i := range pod.Spec.Volumes {
		source := &pod.Spec.Volumes[i].VolumeSource
		if files := connectionFiles(source, objects); files != nil {
			*source = inline(pod, files)
		}
		makeOptional(source)
	}

	job := c.job(v2alpha1.UpgradePreflight, migrations, pod)
	metav1.SetMetaDataAnnotation(&job.ObjectMeta, annotationMinimum, minimum)
	return encode(job)
}

// connectionFiles returns the files that describe PostgreSQL, Redis and ClickHouse, if the volume
// is the ConfigMap that has them. The other templates are left out because they may read Secrets
// that the new chart has not generated yet.
func connectionFiles(source *corev1.VolumeSource, objects []*unstructured.Unstructured) map[string]string {
	at := slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool {
		return source.ConfigMap != nil && o.GetKind() == "ConfigMap" && o.GetName() == source.ConfigMap.Name
	})
	if at < 0 {
		return nil
	}

	data, _ := objects[at].Object["data"].(map[string]any)
	if data[layout.DatabaseSettings] == nil {
		return nil
	}

	files := map[string]string{}
	for name, content := range data {
		text, _ := content.(string)
		if name == layout.ConfigureScript || name == layout.DatabaseSettings || name == layout.RedisSettings ||
			name == layout.ClickHouseSettings ||
			strings.HasPrefix(name, "redis.") {
			files[name] = text
		}
	}

	return files
}

// inline carries files in the annotations of the pod, because the live ConfigMap has to keep the running version's.
func inline(pod *corev1.PodTemplateSpec, files map[string]string) corev1.VolumeSource {
	volume := &corev1.DownwardAPIVolumeSource{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, annotationConfig+name, files[name])
		volume.Items = append(volume.Items, corev1.DownwardAPIVolumeFile{
			Path: name,
			FieldRef: &corev1.ObjectFieldSelector{
				FieldPath: fmt.Sprintf("metadata.annotations['%s%s']", annotationConfig, name),
			},
		})
	}
	return corev1.VolumeSource{DownwardAPI: volume}
}

// makeOptional lets the pod start without the Secrets and ConfigMaps that only the hop creates.
func makeOptional(source *corev1.VolumeSource) {
	switch {
	case source.Secret != nil:
		source.Secret.Optional = new(true)
	case source.ConfigMap != nil:
		source.ConfigMap.Optional = new(true)
	case source.Projected != nil:
		for _, s := range source.Projected.Sources {
			if s.Secret != nil {
				s.Secret.Optional = new(true)
			}
			if s.ConfigMap != nil {
				s.ConfigMap.Optional = new(true)
			}
		}
	}
}

// reports makes a container the one whose report is read, and whose log kubectl shows.
func reports(pod *corev1.PodTemplateSpec, main *corev1.Container) {
	main.TerminationMessagePath = corev1.TerminationMessagePathDefault
	main.TerminationMessagePolicy = corev1.TerminationMessageReadFile
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, "kubectl.kubernetes.io/default-container", main.Name)
}

// templateOf returns a copy of the pod template of a workload, Job or CronJob. That of another object is empty.
func templateOf(workload *unstructured.Unstructured) (*corev1.PodTemplateSpec, error) {
	path := []string{"spec", "template"}
	if workload.GetKind() == "CronJob" {
		path = []string{"spec", "jobTemplate", "spec", "template"}
	}
	written, _, _ := unstructured.NestedMap(workload.Object, path...)
	pod := &corev1.PodTemplateSpec{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(written, pod); err != nil {
		return nil, fmt.Errorf("read the pod of %s %s: %w", workload.GetKind(), workload.GetName(), err)
	}
	return pod, nil
}

// podOf returns a copy of the pod template of a workload, and its container of that name.
func podOf(workload *unstructured.Unstructured, container string) (*corev1.PodTemplateSpec, *corev1.Container, error) {
	pod, err := templateOf(workload)
	if err != nil {
		return nil, nil, err
	}
	at := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == container })
	if at < 0 {
		return nil, nil, fmt.Errorf("%s %s has no container %s", workload.GetKind(), workload.GetName(), container)
	}
	return pod, &pod.Spec.Containers[at], nil
}

func encode(job *batchv1.Job) (*unstructured.Unstructured, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(job)
	if err != nil {
		return nil, fmt.Errorf("encode Job %s: %w", job.Name, err)
	}
	delete(content, "status")
	return &unstructured.Unstructured{Object: content}, nil
}
