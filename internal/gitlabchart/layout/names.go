// Package layout describes the internals of GitLab's Helm chart: the labels, containers, files, volumes and shell
// commands that the chart renders.
//
// Unlike the chart's values, these details can change without notice, so they are kept in one package.
// binding.Files.NotUnderstood warns when a rendered chart no longer has them.
package layout

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// LabelComponent is the label that names the component of an object, as in "app: webservice".
const LabelComponent = "app"

// The components of the chart. The main container of a component has the same name as the component.
const (
	Webservice = "webservice"
	Sidekiq    = "sidekiq"
	Toolbox    = "toolbox"
	Migrations = "migrations"
	Gitaly     = "gitaly"
	Praefect   = "praefect"
	Shell      = "gitlab-shell"
	Registry   = "registry"
	OpenBao    = "openbao"
)

// DependenciesContainer is the init container that waits until the database schema matches the pod's GitLab version.
const DependenciesContainer = "dependencies"

// The configuration files of the components, by their keys in the ConfigMaps.
// Files that end in .erb or .tpl are templates, which a container evaluates when it starts.
const (
	RailsSettings      = "gitlab.yml.erb"
	DatabaseSettings   = "database.yml.erb"
	ClickHouseSettings = "click_house.yml.erb"
	RedisSettings      = "resque.yml.erb"
	RedisOverrides     = "redis.yml.erb"
	RegistrySettings   = "config.yml.tpl"
	GitalySettings     = "config.toml.tpl"
	PraefectSettings   = "config.toml.tpl"
	OpenBaoSettings    = "config.json"
)

// The shell scripts of the components, by their keys in the ConfigMaps.
const (
	// ConfigureScript copies the files of Secrets to the paths where a component reads them.
	// From version 10.6 on, the chart mounts some of these files there directly.
	ConfigureScript = "configure"
	// SecretsScript runs in a Helm hook and generates the Secrets of the release.
	SecretsScript = "generate-secrets"
)

const (
	// BackupBucketVariable is the toolbox's environment variable that names the bucket for backups.
	BackupBucketVariable = "BACKUP_BUCKET_NAME"
	// RepositoriesFolder is the path at which Gitaly mounts its volume.
	RepositoriesFolder = "/home/git/repositories"
	// SecretsFolder is the folder from which Rails and the toolbox read the files of Secrets.
	SecretsFolder = "/etc/gitlab/"
	// HostKeyFile is the path of one of GitLab Shell's SSH host keys, from chart 10.6 on.
	HostKeyFile = "/etc/gitlab-ssh-host-keys/ssh_host_rsa_key"
	// S3cmdSettings is the file with the credentials of s3cmd, the program that uploads backups.
	S3cmdSettings = ".s3cfg"
)

// RedisSettingsFor returns the configuration file of one Redis instance, such as redis.queues.yml.erb for "queues".
func RedisSettingsFor(instance string) string {
	return "redis." + instance + ".yml.erb"
}

// ComponentOf returns the component that an object belongs to, or "" if no label names a component.
// The pod template takes precedence, because a tool such as Flux can replace the labels of the object itself.
func ComponentOf(object *unstructured.Unstructured) string {
	podLabels := values.At(object.Object, "spec", "template", "metadata", "labels")
	cronJobPodLabels := values.At(object.Object, "spec", "jobTemplate", "spec", "template", "metadata", "labels")
	ownLabels := values.At(object.Object, "metadata", "labels")

	return cmp.Or(
		values.StringAt(podLabels, LabelComponent),
		values.StringAt(cronJobPodLabels, LabelComponent),
		values.StringAt(ownLabels, LabelComponent),
		values.StringAt(ownLabels, "app.kubernetes.io/name"),
	)
}
