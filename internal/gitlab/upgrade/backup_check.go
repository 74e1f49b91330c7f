package upgrade

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// The admission webhook and the status give the same advice when no backup can be made.
const (
	// StorageFirstRemedy is the advice if the running release has no backup storage that outlasts the upgrade.
	StorageFirstRemedy = "set gitlab.toolbox.backups.objectStorage.config with the running version first, " +
		"and change the version once that is applied"
	// EndpointRemedy is the advice if awscli would upload to a server that the upgrade removes.
	EndpointRemedy = "set --aws-s3-endpoint-url in spec.upgrade.backup.extraArgs to a store that outlasts the upgrade"
	// OwnBackupRemedy is the advice if the operator cannot derive a backup Job from the toolbox.
	OwnBackupRemedy = "update the operator, or make the backup yourself and set spec.upgrade.backup.enabled to false"
)

// BackupSetup predicts where a backup of a release would go.
// It lets the admission webhook warn about a backup before any Job runs.
type BackupSetup struct {
	// NotUnderstood is true if no backup Job can be derived from the toolbox.
	NotUnderstood bool
	// NoStorage is true if the backup has no object store to go to.
	NoStorage bool
	// Bundled is true if the backup goes to the chart's bundled MinIO.
	Bundled bool
	// Endpoint is the host that awscli uploads to, if one is configured.
	Endpoint string
	// HasMinIO is true if the release includes MinIO, whether or not backups go there.
	HasMinIO bool
}

// BackupSetupOf derives the backup setup from the rendered objects of a release and spec.upgrade.backup.extraArgs.
func BackupSetupOf(objects []*unstructured.Unstructured, extraArgs []string) BackupSetup {
	setup := BackupSetup{HasMinIO: hasMinIO(objects)}

	toolbox := findDeployment(objects, ComponentToolbox)
	if toolbox == nil {
		return setup
	}

	pod, err := newBackupPod(toolbox, findObject(objects, layout.IsBackupCronJob))
	if err != nil {
		setup.NotUnderstood = true
		return setup
	}

	if pod.needsS3Config() {
		usesS3Config := !pod.bypassesS3Config(extraArgs)
		if setup.HasMinIO {
			setup.Bundled = usesS3Config
		} else {
			setup.NoStorage = usesS3Config || pod.failsToCopyS3Config(objects)
		}
	}

	setup.Endpoint = pod.endpointHost(extraArgs)
	return setup
}

// needsS3Config reports whether the pod copies s3cmd's configuration file, as in "cp /etc/gitlab/.s3cfg $HOME",
// although the user provides that file through no Secret, volume or init container.
func (p backupPod) needsS3Config() bool {
	if !strings.Contains(commandLine(p.main), layout.SecretsFolder+layout.S3cmdSettings) {
		return false
	}
	if slices.ContainsFunc(secretFiles(p.template.Spec), layout.SecretFile.IsS3cmdSettings) {
		return false
	}

	for _, container := range p.template.Spec.InitContainers {
		command := strings.Join(slices.Concat(container.Command, container.Args), " ")
		mayWriteFile := strings.Contains(command, layout.S3cmdSettings)
		if mayWriteFile || slices.ContainsFunc(container.VolumeMounts, isS3ConfigMount) {
			return false
		}
	}

	return !slices.ContainsFunc(p.main.VolumeMounts, isS3ConfigMount)
}

// isS3ConfigMount reports whether a mount is s3cmd's configuration file, or the folder of object storage settings.
func isS3ConfigMount(mount corev1.VolumeMount) bool {
	folder := strings.TrimSuffix(mount.MountPath, "/")
	return strings.HasSuffix(mount.MountPath, layout.S3cmdSettings) || strings.HasSuffix(folder, "/objectstorage")
}

// failsToCopyS3Config reports whether the pod fails without the user's s3cmd configuration, whichever tool uploads.
// That is the case from chart 10 up to 10.3, which require the file but no longer write it.
func (p backupPod) failsToCopyS3Config(objects []*unstructured.Unstructured) bool {
	// Before chart 10, an init container writes a file for MinIO, even if MinIO is disabled.
	if layout.ConfigFileContains(objects, layout.ConfigureScript, "host_base") {
		return false
	}
	return slices.Contains(layout.RequiredFiles(p.command), layout.SecretsFolder+layout.S3cmdSettings)
}

// bypassesS3Config reports whether backup-utility is told to use another tool, backend or configuration file,
// as in "--s3tool awscli".
func (p backupPod) bypassesS3Config(extraArgs []string) bool {
	for _, arg := range p.utilityArgs(extraArgs) {
		switch arg {
		case "awscli", "--s3config", "gcs", "azure":
			return true
		}
	}

	return slices.ContainsFunc(p.main.Env, func(env corev1.EnvVar) bool {
		return env.Name == "S3_TOOL" && env.Value != "s3cmd"
	})
}

// endpointHost returns the host that awscli uploads to, or "".
// An argument overrides AWS_ENDPOINT_URL_S3, which overrides AWS_ENDPOINT_URL. If one is repeated, the last wins.
func (p backupPod) endpointHost(extraArgs []string) string {
	variables := map[string]string{}
	for _, env := range p.main.Env {
		variables[env.Name] = env.Value
	}
	endpoint := cmp.Or(variables["AWS_ENDPOINT_URL_S3"], variables["AWS_ENDPOINT_URL"])

	args := p.utilityArgs(extraArgs)
	for i := 1; i < len(args); i++ {
		if args[i-1] == "--aws-s3-endpoint-url" {
			endpoint = strings.Trim(args[i], `"'`)
		}
	}

	address, err := url.Parse(endpoint)
	if err != nil || !p.bypassesS3Config(extraArgs) {
		return ""
	}

	return strings.TrimSuffix(strings.ToLower(address.Hostname()), ".")
}

// utilityArgs returns the arguments of backup-utility in the chart's command line, followed by the user's arguments.
func (p backupPod) utilityArgs(extraArgs []string) []string {
	chartArgs, _ := layout.BackupArgs(commandLine(p.main))
	return slices.Concat(chartArgs, extraArgs)
}
