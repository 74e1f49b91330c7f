package upgrade

import (
	_ "embed" // for the script
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// preflightScript checks the servers that GitLab connects to, and writes a report.
// It must contain no dollar sign, because the kubelet expands $(NAME) and $$ in arguments.
//
//go:embed preflight.rb
var preflightScript string

const (
	// annotationMinPostgreSQL records on a preflight Job which major version of PostgreSQL it requires.
	annotationMinPostgreSQL = "operator.gitlab.com/minimum-postgresql"
	// annotationFilePrefix starts the name of each pod annotation that holds a configuration file.
	annotationFilePrefix = "preflight.operator.gitlab.com/"
)

// These are the oldest major versions of its servers that each major version of GitLab supports.
const (
	postgreSQLForGitLab17 = 14
	postgreSQLForGitLab18 = 16
	postgreSQLForGitLab19 = 17
	redisForGitLab19      = 7
)

// ErrNoMigrations is returned if the chart renders no migrations Job, whose pod the preflight needs.
var ErrNoMigrations = errors.New("the chart renders no migrations Job")

// Preflight builds the read-only Job that runs before an upgrade changes anything. The Job checks that the new images
// can be pulled, and that servers such as PostgreSQL and Redis are reachable and recent enough.
type Preflight struct {
	Preparation
	// GitLabVersion is the version of GitLab that the new chart migrates to.
	GitLabVersion string
	// SkipBatched turns off the check for pending batched background migrations.
	SkipBatched bool
	// Running are the live workloads and Services of the release, and the ConfigMaps of its toolbox.
	// The images of these workloads are not pulled again.
	Running []*unstructured.Unstructured
}

// Job returns the preflight Job for the rendered objects of the new chart.
// It copies the pod of the migrations Job, to get the same image, credentials, certificates and network policies.
func (p Preflight) Job(objects []*unstructured.Unstructured) (*unstructured.Unstructured, error) {
	migrations := Split(objects).Migrations
	if migrations == nil {
		return nil, ErrNoMigrations
	}

	pod, main, err := templateWithContainer(migrations, containerMigrations)
	if err != nil {
		return nil, err
	}

	// Only the arguments are replaced. The image's entry point has to stay, because it renders the configuration.
	minPostgreSQL := strconv.Itoa(minimumPostgreSQL(p.GitLabVersion))
	main.Args = p.scriptArgs(minPostgreSQL)

	main.Env = append(main.Env, databaseEnv(findComponentDatabases(objects))...)
	if removedEnv := removedHostsEnv(p.Running, objects); removedEnv != nil {
		main.Env = slices.Concat(main.Env, removedEnv, registryStorageEnv(objects))
	}

	setReportingContainer(pod, main)
	addPullContainers(pod, main.SecurityContext, objects, p.Running)
	makeSelfContained(pod, objects)

	job := p.newJob(v2alpha1.UpgradePreflight, migrations, pod)
	metav1.SetMetaDataAnnotation(&job.ObjectMeta, annotationMinPostgreSQL, minPostgreSQL)
	return encodeJob(job)
}

// scriptArgs returns the command that runs preflightScript.
func (p Preflight) scriptArgs(minPostgreSQL string) []string {
	batchedMode := "check-batched"
	if p.SkipBatched {
		batchedMode = "skip-batched"
	}

	minRedis := strconv.Itoa(minimumRedis(p.GitLabVersion))
	return []string{"ruby", "-e", preflightScript, reportPath, minPostgreSQL, batchedMode, minRedis}
}

// minimumPostgreSQL returns the oldest major version of PostgreSQL that GitLab supports, or 0 if that is not known.
func minimumPostgreSQL(gitLabVersion string) int {
	gitLab := versioning.OfTag(gitLabVersion)
	switch {
	case gitLab == nil || gitLab.Major() < 17:
		return 0
	case gitLab.Major() == 17:
		return postgreSQLForGitLab17
	case gitLab.Major() == 18:
		return postgreSQLForGitLab18
	default:
		return postgreSQLForGitLab19
	}
}

// minimumRedis returns the oldest major version of Redis that GitLab supports, or 0 to skip the check.
func minimumRedis(gitLabVersion string) int {
	gitLab := versioning.OfTag(gitLabVersion)
	if gitLab == nil || gitLab.Major() < 19 {
		return 0
	}
	return redisForGitLab19
}

// makeSelfContained changes the volumes of a pod so that it can run before any object of the new chart is applied.
func makeSelfContained(pod *corev1.PodTemplateSpec, objects []*unstructured.Unstructured) {
	for i := range pod.Spec.Volumes {
		source := &pod.Spec.Volumes[i].VolumeSource
		if files := connectionFiles(source, objects); files != nil {
			*source = embedFiles(pod, files)
		}
		makeOptional(source)
	}
}

// connectionFiles returns the files that configure PostgreSQL, Redis and ClickHouse, or nil if the volume is not their
// ConfigMap. It omits the other templates, which may read Secrets that the new chart has not generated yet.
func connectionFiles(source *corev1.VolumeSource, objects []*unstructured.Unstructured) map[string]string {
	if source.ConfigMap == nil {
		return nil
	}

	configMap := findObject(objects, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "ConfigMap" && obj.GetName() == source.ConfigMap.Name
	})
	if configMap == nil {
		return nil
	}

	data, _ := configMap.Object["data"].(map[string]any)
	if data[layout.DatabaseSettings] == nil {
		return nil
	}

	files := map[string]string{}
	for name, content := range data {
		if isConnectionFile(name) {
			files[name], _ = content.(string)
		}
	}
	return files
}

func isConnectionFile(name string) bool {
	switch name {
	case layout.ConfigureScript, layout.DatabaseSettings, layout.RedisSettings, layout.ClickHouseSettings:
		return true
	default:
		// Each additional Redis instance has its own file, such as redis.cache.yml.erb.
		return strings.HasPrefix(name, "redis.")
	}
}

// embedFiles stores files in the annotations of a pod, and returns a downward API volume that mounts them.
// The live ConfigMap cannot carry the new files, because the running version still needs the old ones.
func embedFiles(pod *corev1.PodTemplateSpec, files map[string]string) corev1.VolumeSource {
	volume := &corev1.DownwardAPIVolumeSource{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		annotation := annotationFilePrefix + name
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, annotation, files[name])

		volume.Items = append(volume.Items, corev1.DownwardAPIVolumeFile{
			Path:     name,
			FieldRef: &corev1.ObjectFieldSelector{FieldPath: fmt.Sprintf("metadata.annotations['%s']", annotation)},
		})
	}
	return corev1.VolumeSource{DownwardAPI: volume}
}

// makeOptional lets a pod start without the Secrets and ConfigMaps of a volume, which the upgrade may create later.
func makeOptional(source *corev1.VolumeSource) {
	switch {
	case source.Secret != nil:
		source.Secret.Optional = new(true)
	case source.ConfigMap != nil:
		source.ConfigMap.Optional = new(true)
	case source.Projected != nil:
		for _, projection := range source.Projected.Sources {
			if projection.Secret != nil {
				projection.Secret.Optional = new(true)
			}
			if projection.ConfigMap != nil {
				projection.ConfigMap.Optional = new(true)
			}
		}
	}
}
