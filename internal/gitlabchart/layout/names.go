// Package layout knows what is private to GitLab's chart: the labels, containers, files and volumes
// that it renders, and the shell text of its pods. Unlike the chart's values, these change without
// notice. binding.Files.NotUnderstood reports those that a render lacks.
package layout

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// LabelComponent names the component that an object belongs to.
const LabelComponent = "app"

// The components. Each name is also that of the component's main container.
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

// DependenciesContainer is the init container that holds a pod back until the database schema is that of its version.
const DependenciesContainer = "dependencies"

// The keys of the components' ConfigMaps.
const (
	RailsSettings      = "gitlab.yml.erb"
	DatabaseSettings   = "database.yml.erb"
	ClickHouseSettings = "click_house.yml.erb"
	RedisSettings      = "resque.yml.erb"
	RedisOverrides     = "redis.yml.erb"
	RegistrySettings   = "config.yml.tpl"
	PraefectSettings   = "config.toml.tpl"
	OpenBaoSettings    = "config.json"
	// ConfigureScript copies the files of Secrets to where they are read. Charts from 10.6 on begin
	// to mount them there instead.
	ConfigureScript = "configure"
	// SecretsScript generates the Secrets, in a hook.
	SecretsScript = "generate-secrets"
)

// RedisSettingsFor returns the file of one use of Redis, such as queues.
func RedisSettingsFor(use string) string { return "redis." + use + ".yml.erb" }

const (
	// BackupBucketVariable tells the toolbox where backups go.
	BackupBucketVariable = "BACKUP_BUCKET_NAME"
	// RepositoriesFolder is where Gitaly mounts its volume.
	RepositoriesFolder = "/home/git/repositories"
	// SecretsFolder is where Rails and the toolbox read the files of Secrets.
	SecretsFolder = "/etc/gitlab/"
	// S3cmdSettings is the file with the credentials of s3cmd.
	S3cmdSettings = ".s3cfg"
)

// ComponentOf returns the component that an object belongs to. The label of its pods counts before its own.
func ComponentOf(u *unstructured.Unstructured) string {
	labels := values.At(u.Object, "metadata", "labels")
	return cmp.Or(
		values.StringAt(u.Object, "spec", "template", "metadata", "labels", LabelComponent),
		values.StringAt(u.Object, "spec", "jobTemplate", "spec", "template", "metadata", "labels", LabelComponent),
		values.StringAt(labels, LabelComponent), values.StringAt(labels, "app.kubernetes.io/name"),
	)
}
